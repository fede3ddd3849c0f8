//! The diagnosis of a mistake planted in a real message should name the field, and a repair must
//! keep every value that was sent, or decline.

use crate::support::{
    planted_mistakes::{Kind, Leaf, MISTAKES, Message, Planted, plant, real_messages, sized},
    random::Random,
    sweep,
    vectors::unhex,
};

#[derive(Debug, Default)]
struct Score {
    n_repaired: usize,
    /// The repairs whose result has other values than were sent.
    n_harmful: usize,
}

impl Score {
    /// Repairs `broken`, whose values are `sent`. It may drop fields only if it reports them.
    /// A harmful repair is printed with the planted `faults`.
    fn add_repair(&mut self, broken: &Message, sent: &[Leaf], faults: &str) {
        let (run, command) = broken.repair();
        if run.status != 0 {
            assert!(run.stderr.contains("is not printed: "), "{command}\n{}", run.stderr);
            return;
        }
        self.n_repaired += 1;
        let repaired = broken.with_frame(unhex(run.stdout.lines().last().unwrap())).leaves();
        assert!(!repaired.has_errors, "{command}\n{}", run.stderr);
        let is_reported = |leaf: &Leaf| {
            leaf.path.iter().any(|name| run.stderr.contains(&format!("({name} = ")))
                && !repaired.found.iter().any(|kept| kept.path == leaf.path)
        };
        let is_new = |leaf: &Leaf| !sent.iter().any(|sent| sent.path == leaf.path);
        let values = |leaves: &[Leaf], is_exempt: &dyn Fn(&Leaf) -> bool| -> Vec<String> {
            let kept = leaves.iter().filter(|leaf| leaf.kind != Kind::TagCount && !is_exempt(leaf));
            kept.map(|leaf| format!("{:?} {}", leaf.path, leaf.value)).collect()
        };
        if values(sent, &is_reported) != values(&repaired.found, &is_new) {
            self.n_harmful += 1;
            println!("harmful repair of {faults}:\n{command}\n{}", run.stderr);
        }
    }
}

/// A sample of the slow tests.
#[test]
#[ignore = "slow"]
fn a_repair_of_each_mistake_keeps_the_values() {
    let (messages, mut random, mut score) = (real_messages(), Random(4), Score::default());
    for (mistake, rewrite, _) in MISTAKES {
        let planted = plant(&messages, &mut random, &[rewrite]).unwrap();
        score.add_repair(&planted.broken, &planted.sent, mistake);
    }
    assert!(score.n_harmful == 0 && score.n_repaired * 2 >= MISTAKES.len(), "{score:?}");
}

#[test]
#[ignore = "slow"]
fn a_mistake_in_every_element_is_named() {
    let n_planted = sweep::size(12, 40);
    let (messages, mut random) = (real_messages(), Random(63));
    let mut failed = Vec::new();
    for (mistake, rewrite, share) in MISTAKES {
        let (mut n_diagnosed, mut n_named) = (0, 0);
        for _ in 0..n_planted {
            let planted = plant(&messages, &mut random, &[rewrite]).unwrap();
            let diagnosis = planted.broken.diagnosis();
            n_diagnosed += usize::from(diagnosis.is_some());
            n_named += usize::from(diagnosis.is_some_and(|text| text.contains(planted.fields[0])));
        }
        println!("{mistake}: {n_planted} planted, {n_diagnosed} diagnosed, {n_named} named");
        // A small sample may have one more miss by chance.
        let is_named = (n_named + sweep::size(1, 0)) as f64 >= share * n_planted as f64;
        if !is_named || n_diagnosed * 10 < n_planted * 8 {
            failed.push(mistake);
        }
    }
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
#[ignore = "slow"]
fn a_repair_of_one_to_six_faults_keeps_the_values() {
    let n_per_seed = sweep::size(2 * MISTAKES.len(), 100);
    let mut randoms = Vec::from_iter(
        sweep::size(&[4][..], &[4, 70, 71, 72, 73]).iter().map(|&seed| Random(seed)),
    );
    let (recorded, n_planted) = (real_messages(), n_per_seed * randoms.len());
    let enlarged = |message: &Message| {
        Some(message.in_production()).filter(|large| large.frame != message.frame)
    };
    let large: Vec<Message> = recorded.iter().filter_map(enlarged).collect();
    assert!(large.iter().all(|message| !message.leaves().has_errors));
    let mut scores: [Score; 6] = Default::default();
    for (n_faults, score) in (1..).zip(&mut scores) {
        for nth in 0..n_planted {
            let random = &mut randoms[nth / n_per_seed];
            // Every mistake comes first in turn, once with recorded and once with large values.
            let mut mistakes = vec![MISTAKES[nth / 2 % MISTAKES.len()]];
            mistakes.resize_with(n_faults, || MISTAKES[random.below(MISTAKES.len())]);
            let rewrites = Vec::from_iter(mistakes.iter().map(|mistake| mistake.1));
            let Some(planted) = plant([&recorded, &large][nth % 2], random, &rewrites) else {
                continue;
            };
            let faults =
                Vec::from_iter(mistakes.iter().map(|mistake| mistake.0).zip(planted.fields));
            score.add_repair(&planted.broken, &planted.sent, &format!("{faults:?}"));
        }
    }
    println!("faults  planted  repaired  harmful");
    for (n_faults, Score { n_repaired, n_harmful }) in (1..).zip(&scores) {
        println!("{n_faults:>6}  {n_planted:>7}  {n_repaired:>8}  {n_harmful:>7}");
    }
    let [one, several @ ..] = &scores;
    let n_repaired: usize = several.iter().map(|score| score.n_repaired).sum();
    let n_harmful: usize = several.iter().map(|score| score.n_harmful).sum();
    assert_eq!(one.n_harmful, 0, "harmful repairs of one fault");
    // The bytes of several faults can equal those of fewer in a message with other values. A small
    // sample may have one such message by chance.
    assert!(
        n_harmful <= (n_repaired * 3 / 100).max(sweep::size(1, 0)),
        "{n_harmful} of {n_repaired} repairs are harmful"
    );
    assert!(one.n_repaired * 2 >= n_planted, "too few repairs of one fault");
    assert!(n_repaired * 10 >= several.len() * n_planted, "too few repairs of several faults");
}

/// The elements after it are shifted, and their zeros may still decode.
#[test]
#[ignore = "slow"]
fn a_repair_of_a_mistake_in_one_element_keeps_the_values() {
    let (mut messages, mut random) = (real_messages(), Random(84));
    messages.retain(|message| message.frame.len() < 400 && message.with_partitions(8).is_some());
    let (n_planted, mut score) = (sweep::size(3, 40) * MISTAKES.len(), Score::default());
    for (mistake, rewrite, _) in MISTAKES.into_iter().cycle().take(n_planted) {
        let planted = (0..1000).find_map(|_| {
            let n_partitions = [6, 12, 60][random.below(3)];
            let message = messages[random.below(messages.len())].with_partitions(n_partitions)?;
            let message = if random.below(2) == 0 { message } else { message.in_production() };
            let (leaves, nth) = (message.leaves().found, 1 + random.below(n_partitions - 1));
            // In a list of numbers, one more cannot be told from a count that is too low.
            let leaf = Some(&leaves[random.below(leaves.len())]).filter(|leaf| !leaf.is_element)?;
            message.with_mistake(&leaf.path, nth..=nth, rewrite)
        });
        let Planted { broken, sent, .. } = planted.unwrap();
        score.add_repair(&broken, &sent, mistake);
    }
    assert!(score.n_harmful == 0 && score.n_repaired * 3 >= n_planted, "{score:?}");
}

/// More elements confirm a reading, and do not elect one.
#[test]
#[ignore = "slow"]
fn a_mistake_has_the_same_diagnosis_with_any_number_of_partitions() {
    let (mut messages, mut random) = (real_messages(), Random(76));
    messages.retain(|message| message.frame.len() < 400 && message.with_partitions(8).is_some());
    let counts = regex::Regex::new(r", and likewise in \d+ more places?|\d+").unwrap();
    let (n_planted, mut differing, mut score) =
        (sweep::size(18, 180), Vec::new(), Score::default());
    let mut nth = 0;
    while nth < n_planted {
        let (mistake, rewrite, _) = MISTAKES[nth / 2 % MISTAKES.len()];
        let message = &messages[random.below(messages.len())];
        let leaves = message.leaves().found;
        let path = &leaves[random.below(leaves.len())].path;
        // One byte cannot hold a count of 128.
        if mistake.starts_with("one-byte") && path.ends_with(&[""]) {
            continue;
        }
        let planted = [2, 8, 32, 128].into_iter().map(|n_partitions| {
            let grown = message.with_partitions(n_partitions).unwrap_or_else(|| message.clone());
            if nth % 2 == 0 { grown } else { grown.in_production() }.with_mistake(path, .., rewrite)
        });
        let Some(planted) = planted.collect::<Option<Vec<_>>>() else {
            continue;
        };
        nth += 1;
        let mut diagnoses = Vec::new();
        for Planted { broken, sent, .. } in &planted {
            score.add_repair(broken, sent, mistake);
            let diagnosis = broken.diagnosis().unwrap_or_default();
            diagnoses.push(counts.replace_all(&diagnosis, "").into_owned());
        }
        if diagnoses.iter().any(|diagnosis| *diagnosis != diagnoses[0]) {
            differing.push((mistake, path.clone(), diagnoses));
        }
    }
    println!("{} of {n_planted} differ: {differing:#?}\n{score:?}", differing.len());
    assert!(differing.len() * 10 <= n_planted);
    assert!(score.n_harmful == 0 && score.n_repaired >= 2 * n_planted);
}

#[test]
#[ignore = "slow"]
fn a_body_of_another_version_is_converted_without_losing_a_value() {
    let mut score = Score::default();
    let (mut n_planted, mut n_named) = (0, 0);
    for (idx, message) in real_messages().iter().enumerate() {
        let broken = message.relabelled([-3, -2, -1, 1, 2][idx % 5]);
        if broken.has_known_version() && broken.leaves().has_errors {
            n_planted += 1;
            n_named += usize::from(broken.diagnosis().is_some_and(|text| text.contains("version")));
            score.add_repair(&broken, &message.leaves().found, "another version");
        }
    }
    println!("{n_planted} {score:#?}");
    assert!(n_planted > 30 && n_named * 10 >= n_planted * 9, "{n_named} of {n_planted}");
    assert!(score.n_repaired * 2 > n_planted && score.n_harmful == 0, "{score:#?}");
}

/// An encoder that stops early makes both mistakes.
#[test]
#[ignore = "slow"]
fn a_missing_field_is_found_beside_a_missing_final_tagged_field_count() {
    let mut messages = real_messages();
    messages.retain(|message| {
        message.leaves().found.last().is_some_and(|last| last.kind == Kind::TagCount)
    });
    let mut random = Random(2);
    let mut unexplained = Vec::new();
    for _ in 0..60 {
        let mut broken = plant(&messages, &mut random, &[MISTAKES[0].1]).unwrap().broken;
        broken.frame = sized(&broken.frame[4..broken.frame.len() - 1]);
        let diagnosis = broken.diagnosis();
        if diagnosis.is_none_or(|text| text.contains("no reading explains")) {
            unexplained.push(broken.repair().1);
        }
    }
    assert!(unexplained.len() <= 6, "{unexplained:#?}");
}
