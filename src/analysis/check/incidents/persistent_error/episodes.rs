//! Joins the runs of failures that one client had with one error, and judges whether they matter.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    joins::Joins,
    operations::{counts, is_essential, stops_application},
};
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::{
    ErrorClass,
    error_fates::{Failure, MAX_GAP, MAX_SILENCE, Owner, Run, RunEnd},
    offsets::ClientKey,
    periods::Period,
    retries::{Resolution, outlasts_retries},
};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// A client has given up after a fatal error if the capture goes on for this long without a retry.
pub(super) const MIN_FINAL_SILENCE: i64 = Resolution::Unresolved.min_duration();

/// The failures of one client with one API, owner and code, in any partitions.
pub(super) struct Episode {
    pub(super) cluster: usize,
    pub(super) owner: Owner,
    pub(super) code: ErrorCode,
    /// The failed exchanges in time order; never empty.
    pub(super) exchanges: Vec<Exchange>,
    /// How the run of its last failure ended.
    pub(super) end: RunEnd,
    pub(super) verdict: Verdict,
}

/// Why an episode is worth reporting.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// The error outlasted ordinary retries, and the capture shows no recovery.
    Unresolved,
    /// The error outlasted ordinary retries, which then ended in another, fatal one.
    Fatal,
    /// The operation succeeded, but late.
    Resolved,
    /// It succeeded within `request.timeout.ms`, but a shorter capture would not show that.
    Brief,
    /// The client took the error as final.
    GaveUp,
}

/// A failure, with the run that ended worst if it hit several partitions.
type Attempt<'r> = (&'r Failure, &'r Run);

/// By API, the episodes that outlasted ordinary retries or made the client give up, in order of their
/// first failure.
pub(super) fn lasting(traffic: &Traffic<'_>) -> BTreeMap<ApiKey, Vec<Episode>> {
    let exchange_of = |failure: &Failure| traffic.index.exchange(failure.n as usize);
    let nobody = Owner::default();
    let mut by_error: BTreeMap<_, BTreeMap<(i64, u32), Attempt<'_>>> = BTreeMap::new();
    for run in traffic.history.error_fates().runs().iter().filter(|run| run.excuse.is_none()) {
        let Some(first) = run.failures.first().and_then(exchange_of) else { continue };
        let sender = (traffic.cluster(&first), traffic.client(&first));
        for failure in run.failures.iter().filter(|failure| counts(traffic, failure)) {
            // An administrative request is not sent on behalf of the group that it names.
            let owner = if is_essential(failure.api) && !is_start_under_new_id(run) {
                &*run.owner
            } else {
                &nobody
            };
            let attempts = by_error.entry((failure.api, sender, owner, failure.code)).or_default();
            let (_, worst) = attempts.entry((failure.sent, failure.n)).or_insert((failure, run));
            if run.end > worst.end {
                *worst = run;
            }
        }
    }
    let mut accepted = BTreeMap::new();
    let joins = Joins::new(traffic);
    let mut by_api: BTreeMap<ApiKey, Vec<Episode>> = BTreeMap::new();
    for ((api, (cluster, client), owner, code), attempts) in by_error {
        let attempts = Vec::from_iter(attempts.into_values());
        let mut has_success = |period: Period| {
            let times = accepted.entry(api).or_insert_with(|| accepted_times(traffic, api));
            times.range((client, period.start)..=(client, period.end)).next().is_some()
        };
        for attempts in attempts
            .chunk_by(|&earlier, &later| continues(traffic, earlier, later, &mut has_success))
        {
            if let Some((verdict, (_, run))) = judge(traffic, &joins, attempts).zip(attempts.last())
            {
                by_api.entry(api).or_default().push(Episode {
                    cluster,
                    owner: owner.clone(),
                    code: ErrorCode(code),
                    exchanges: attempts.iter().filter_map(|(it, _)| exchange_of(it)).collect(),
                    end: run.end,
                    verdict,
                });
            }
        }
    }
    for (&api, episodes) in &mut by_api {
        drop_unless_stopped(traffic, &joins, api, episodes);
        episodes.sort_by_key(|it| it.exchanges.first().map(|first| (first.time(), first.n)));
    }
    by_api
}

/// A producer that the cluster does not let start may pick another transactional id each time.
fn is_start_under_new_id(run: &Run) -> bool {
    run.next_success.is_none()
        && run.owner.group.is_none()
        && run.failures.iter().all(|it| {
            matches!(it.api, ApiKey::INIT_PRODUCER_ID | ApiKey::FIND_COORDINATOR)
                && it.class.is_about_cluster()
        })
}

fn accepted_times<'a>(traffic: &Traffic<'a>, api: ApiKey) -> BTreeSet<(ClientKey<'a>, i64)> {
    let accepted = traffic.of_api(api).filter(Exchange::is_accepted);
    accepted.map(|exchange| (traffic.client(&exchange), exchange.time())).collect()
}

/// Whether two consecutive failures are one episode. `has_success` says whether the client had a
/// request of their API accepted in a period.
fn continues(
    traffic: &Traffic<'_>,
    (earlier, run): Attempt<'_>,
    (later, later_run): Attempt<'_>,
    has_success: impl FnOnce(Period) -> bool,
) -> bool {
    let gap = later.sent.saturating_sub(earlier.sent);
    let exchange = |n: u32| traffic.index.exchange(n as usize);
    match run.next_success.and_then(exchange).filter(|success| success.time() <= later.sent) {
        // A client that got its answer through another API or version has fallen back.
        Some(success) => {
            gap <= MAX_GAP && exchange(earlier.n).is_some_and(|it| it.api == success.api)
        }
        None => {
            std::ptr::eq(run, later_run)
                || gap <= MAX_GAP
                || gap <= MAX_SILENCE
                    && earlier.class != ErrorClass::Redirect
                    && !has_success(Period::new(earlier.sent, later.sent))
        }
    }
}

/// `None` if the failures are harmless.
fn judge(
    traffic: &Traffic<'_>,
    joins: &Joins<'_, '_>,
    attempts: &[Attempt<'_>],
) -> Option<Verdict> {
    let (&(first, first_run), &(last, run)) = attempts.first().zip(attempts.last())?;
    let silence = traffic.index.times()?.1.saturating_sub(last.sent);
    let outlasts = |resolution| {
        let times = attempts.iter().map(|(failure, _)| failure.sent);
        outlasts_retries(times, last.sent.saturating_sub(first.sent), resolution)
    };
    let is_retriable = last.class.is_retried();
    let unresolved =
        if is_retriable { Resolution::AwaitingFailover } else { Resolution::Unresolved };
    if run.end == RunEnd::Fatal && last.class != ErrorClass::Fatal {
        return outlasts(unresolved).then_some(Verdict::Fatal);
    }
    let still_alternates = first_run.next_success != run.next_success && silence <= MAX_GAP;
    let has_recovered = run.next_success.is_some() && !still_alternates;
    let may_have_recovered = is_retriable && silence > MAX_SILENCE || run.may_have_succeeded;
    if outlasts(if has_recovered || may_have_recovered { Resolution::Resolved } else { unresolved })
    {
        return Some(if has_recovered { Verdict::Resolved } else { Verdict::Unresolved });
    }
    if has_recovered && outlasts(unresolved) {
        return Some(Verdict::Brief);
    }
    let may_be_final =
        silence >= MIN_FINAL_SILENCE && !run.may_have_succeeded && stops_application(last);
    let failed = traffic.index.exchange(last.n as usize)?;
    (may_be_final && (run.next_success.is_none() || joins.is_last(&failed)))
        .then_some(Verdict::GaveUp)
}

/// One refusal has not stopped an application that goes on to use the API for other topics.
fn drop_unless_stopped(
    traffic: &Traffic<'_>,
    joins: &Joins<'_, '_>,
    api: ApiKey,
    episodes: &mut Vec<Episode>,
) {
    let given_up = episodes.iter().filter(|episode| episode.verdict == Verdict::GaveUp);
    let sender = |exchange: &Exchange| (traffic.cluster(exchange), traffic.client(exchange));
    let senders = BTreeSet::from_iter(given_up.filter_map(|it| it.exchanges.last()).map(sender));
    if senders.is_empty() {
        return;
    }
    let mut last_accepted = BTreeMap::new();
    for exchange in
        traffic.of_api(api).filter(|it| it.response.is_some() && senders.contains(&sender(it)))
    {
        if traffic.index.sent_errors(&exchange).is_empty() {
            for owner in Owner::all_of(traffic.session, &exchange) {
                last_accepted.insert((sender(&exchange), owner), exchange.time());
            }
        }
    }
    episodes.retain(|episode| {
        let goes_on = |last: &Exchange| {
            last_accepted.get(&(sender(last), episode.owner.clone())) >= Some(&last.time())
                && !joins.is_last(last)
        };
        episode.verdict != Verdict::GaveUp || !episode.exchanges.last().is_some_and(goes_on)
    });
}

impl Episode {
    /// The time from the first failed request to the last.
    pub(super) fn duration(&self) -> i64 {
        let ends = self.exchanges.first().zip(self.exchanges.last());
        ends.map_or(0, |(first, last)| last.time().saturating_sub(first.time()))
    }
}
