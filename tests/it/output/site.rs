//! `site`: pages are well-formed, links resolve, figures match `layout`, and text from external
//! schemas is escaped.

use std::{
    assert_matches,
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    sync::OnceLock,
};

use kafscope::internals::schema::{ApiKey, Catalogue, Direction, Kind};

use crate::support::{
    chromium::{document, observations, selected_tags},
    html_checker::{Element, ids, parsed},
    program::kafscope,
};

/// Page contents by file name.
type Pages = BTreeMap<String, String>;

fn pages(dir: &Path) -> Pages {
    let names =
        fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    names
        .filter(|name| name.ends_with(".html"))
        .map(|name| {
            let text = fs::read_to_string(dir.join(&name)).unwrap();
            (name, text)
        })
        .collect()
}

/// The site for the built-in definitions, generated once.
fn reference() -> &'static Pages {
    static PAGES: OnceLock<Pages> = OnceLock::new();
    PAGES.get_or_init(|| {
        let dir = tempfile::tempdir().unwrap();
        let dir = dir.path().join("site");
        let run = kafscope(&["site", dir.to_str().unwrap()], "");
        assert_eq!((run.status, run.stderr.as_str()), (0, ""));
        let pages = pages(&dir);
        let summary = format!("{} pages, ", pages.len());
        assert!(run.stdout.starts_with(&summary), "{}", run.stdout);
        pages
    })
}

/// Checks every page and every link.
fn crawl(pages: &Pages) {
    let mut anchors: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    let mut links: Vec<(&str, String)> = Vec::new();
    for (name, text) in pages {
        let elements = parsed(text);
        let n_headings = elements.iter().filter(|element| element.name == "h1").count();
        assert_eq!(n_headings, 1, "{name}");
        check_tables(name, &elements);
        anchors.insert(name, ids(&elements).map(str::to_owned).collect());
        let to = elements.iter().filter_map(|element| element.attributes.get("href"));
        links.extend(to.map(|link| (name.as_str(), link.clone())));
    }
    let mut reached = BTreeSet::from(["index.html"]);
    for (from, link) in &links {
        let (page, anchor) = match link.split_once('#') {
            Some((page, anchor)) => (page, Some(anchor)),
            None => (link.as_str(), None),
        };
        let page = if page.is_empty() { from } else { page };
        let known =
            anchors.get_key_value(page).unwrap_or_else(|| panic!("{from}: broken link {link}"));
        if let Some(anchor) = anchor {
            assert!(known.1.contains(anchor), "{from}: broken link {link}");
        }
        if page != *from {
            reached.insert(known.0);
        }
    }
    let all: BTreeSet<&str> = pages.keys().map(String::as_str).collect();
    assert_eq!(reached, all, "some pages are unreachable");
}

/// Checks that every table row has as many cells as the table's header.
fn check_tables(name: &str, elements: &[Element]) {
    let mut width = 0;
    let mut cells = None;
    for element in elements {
        let spans = || element.attributes.get("colspan").map_or(1, |n| n.parse().unwrap());
        match element.name.as_str() {
            "thead" => width = 0,
            "th" if cells.is_none() => width += spans(),
            "tbody" => cells = Some(width),
            "tr" if cells.is_some() => {
                assert!(
                    cells == Some(0) || cells == Some(width),
                    "{name}: row and header differ in width"
                );
                cells = Some(0);
            }
            "td" | "th" => cells = cells.map(|n| n + spans()),
            "table" => cells = None,
            _ => {}
        }
    }
}

#[test]
#[ignore = "slow"]
fn pages_are_well_formed_and_links_resolve() {
    crawl(reference());
}

#[test]
#[ignore = "slow"]
fn every_api_version_pair_and_structure_has_its_page() {
    let pages = reference();
    let catalogue = Catalogue::current();
    let mut expected = BTreeSet::from(
        ["index.html", "errors.html", "types.html", "structures.html"].map(str::to_owned),
    );
    for api in ApiKey::all() {
        expected.insert(format!("{api}.html"));
        let ever = catalogue.api(api, Direction::Request).unwrap().ever;
        for version in ever.iter() {
            expected.insert(format!("{api}-v{version}.html"));
            if version > ever.min {
                expected.insert(format!("{api}-v{}-v{version}.html", version - 1));
            }
        }
    }
    for name in catalogue.names() {
        let definition = catalogue.definition(name).unwrap().unwrap();
        if !matches!(definition.kind, Kind::Request | Kind::Response) {
            expected.insert(format!("{name}.html"));
            let page = &pages[&format!("{name}.html")];
            for version in definition.ever.iter() {
                let article = format!("<article class=\"message\" id=\"v{version}\"");
                assert!(page.contains(&article), "{name} {version}");
            }
        }
    }
    let written: BTreeSet<String> = pages.keys().cloned().collect();
    assert_eq!(written, expected);
}

/// Nothing is loaded, and only hashed scripts run.
#[test]
#[ignore = "slow"]
fn pages_are_self_contained() {
    for (name, text) in reference() {
        assert!(text.contains("default-src 'none'; style-src 'sha256-"), "{name}");
        let markup: String = text.split("<style>").next().unwrap().to_owned()
            + text.split("</head>").nth(1).unwrap().split("<script>").next().unwrap();
        for forbidden in [" src=", "http:", "https:", "url("] {
            assert!(!markup.contains(forbidden), "{name}: {forbidden}");
        }
        assert!(text.len() < 1_000_000, "{name} is too long to read");
    }
}

/// The `<dd>` text of every `<dt>` called `name`.
fn fact<'p>(page: &'p str, name: &str) -> Vec<&'p str> {
    let term = format!("<dt>{name}</dt><dd>");
    page.split(term.as_str()).skip(1).map(|after| after.split('<').next().unwrap()).collect()
}

#[test]
#[ignore = "slow"]
fn figures_match_the_layout_command() {
    let pages = reference();
    for (api, versions) in [("DeleteTopics", 0..=6), ("Fetch", 15..=18), ("ApiVersions", 0..=5)] {
        for version in versions {
            let text = kafscope(&["layout", api, "--version", &version.to_string()], "").stdout;
            let line = |name: &str| {
                let line = text.lines().find(|line| line.starts_with(name)).unwrap();
                line[name.len()..].trim().to_owned()
            };
            let page = &pages[&format!("{api}-v{version}.html")];
            for name in [
                "API key",
                "Encoded at",
                "Flexible versions",
                "Headers",
                "Request versions",
                "Response versions",
                "Request size",
                "Response size",
            ] {
                assert_eq!(fact(page, name), [line(name)], "{api} {version} {name}");
            }
            let sizes = [line("Request size"), line("Response size")];
            assert_eq!(fact(page, "On the wire"), sizes);
            // The page has a row for every row of the printed tree.
            let rows = text.lines().filter(|line| line.contains("+-- ")).count();
            let page_rows: usize = ["request-n", "response-n"]
                .iter()
                .map(|anchor| page.matches(&format!("<tr id=\"{anchor}")).count())
                .sum();
            // Each of the two trees also has a root row.
            assert_eq!(page_rows, rows + 2, "{api} {version}");
            let history = &pages[&format!("{api}.html")];
            let row = history.split(&format!("<tr id=\"v{version}\">")).nth(1).unwrap();
            let row = row.split("</tr>").next().unwrap();
            for size in sizes {
                assert!(row.contains(&format!("<td class=\"number\">{size}</td>")), "{row}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn errors_and_apis_link_to_each_other() {
    let pages = reference();
    let errors = &pages["errors.html"];
    let article =
        errors.split("<article class=\"error\" id=\"TOPIC_DELETION_DISABLED\"").nth(1).unwrap();
    let article = article.split("</article>").next().unwrap();
    assert!(article.contains("<span class=\"code-number\">73</span>"));
    assert!(article.contains("not retriable"));
    assert!(article.contains("<a href=\"DeleteTopics.html\">DeleteTopics</a>"));
    assert!(article.contains("DeleteTopics responses from version 3 (KIP-322)"));
    let link = "href=\"errors.html#TOPIC_DELETION_DISABLED\"";
    assert!(pages["DeleteTopics.html"].contains(link));
    // The error depends on the version in v2, but not from v3 on.
    assert!(pages["DeleteTopics-v2.html"].contains("Errors in this version"));
    assert!(pages["DeleteTopics-v2.html"].contains(link));
    assert!(pages["DeleteTopics-v2-v3.html"].contains(link));
    assert!(!pages["DeleteTopics-v6.html"].contains("Errors in this version"));
}

#[test]
#[ignore = "slow"]
fn diff_pages_show_added_removed_and_moved_fields() {
    let page = &reference()["DeleteTopics-v5-v6.html"];
    for part in [
        "Added <code>Topics[].TopicId</code>",
        "Removed <code>TopicNames</code>",
        "Changed <code>Responses[].Name</code>",
        "v5, 22 bytes",
        "v6, 39 bytes",
        "<tr class=\"came\">",
        "<tr class=\"went\">",
        "<tr class=\"moved\">",
        "href=\"DeleteTopics-v6.html#request-n",
    ] {
        assert!(page.contains(part), "{part}");
    }
    let page = &reference()["DeleteTopics-v3-v4.html"];
    assert!(page.contains("Now flexible"), "{page}");
    assert!(page.contains("<tr class=\"resized\">"));
}

#[test]
fn tagged_fields_end_every_row_of_boxes() {
    let mut n_tagged = 0;
    for (name, page) in reference() {
        for row in page.lines().filter(|line| line.starts_with("<div class=\"group d")) {
            let (untagged, tagged) = row.split_once("<b>tagged_fields</b>").unwrap_or((row, ""));
            assert!(!untagged.contains("<span>tag "), "{name}: {row}");
            let n_boxes = tagged.matches("<li ").count();
            assert_eq!(tagged.matches("<span>tag ").count(), n_boxes, "{name}: {row}");
            n_tagged += n_boxes;
        }
    }
    assert!(n_tagged > 17, "{n_tagged}");
    assert!(reference()["Fetch-v15.html"].contains(">The fields of ReplicaState (ReplicaState)<"));
}

#[test]
fn pages_link_to_related_errors_and_the_record_format() {
    let pages = reference();
    assert!(pages["CreateTopics-v7.html"].contains("href=\"errors.html#NOT_CONTROLLER\""));
    let link = "href=\"types.html#records\"";
    for name in ["Produce.html", "Fetch.html", "FetchSnapshot.html"] {
        assert!(pages[name].contains(link), "{name}");
    }
    let lines = pages["Produce-v9.html"].lines();
    let rows = Vec::from_iter(lines.filter(|line| line.contains("<td class=\"type\">records<")));
    assert!(!rows.is_empty() && rows.iter().all(|row| row.contains(link)), "{rows:?}");
}

#[test]
fn the_size_of_a_sample_is_not_called_the_minimum() {
    let pages = reference();
    assert!(pages["Produce.html"].contains(">Sample request</th>"));
    assert!(pages["Produce-v8-v9.html"].contains("<h3>Sample request in each version</h3>"));
    assert!(!fact(&pages["ConsumerProtocolSubscription.html"], "Sample size").is_empty());
}

/// Writes schemas whose names and descriptions contain markup and path separators.
fn hostile(dir: &Path) -> PathBuf {
    let about = "<script>document.title='pwned'</script>\\\"onload='x \\u202e";
    let message = |kind: &str, extra: &str| {
        format!(
            r#"{{ "apiKey": 200, "type": "{kind}", {extra} "validVersions": "0-1", "flexibleVersions": "1+",
              "fields": [ {{ "name": "A<b>\"x", "type": "string", "versions": "0+", "about": "{about}" }},
                {{ "name": "Z", "type": "int8", "versions": "1+", "about": "{about}" }} ] }}"#
        )
    };
    let name = "../<script>alert(1)</script>";
    let request = format!(r#""name": "{name}Request", "listeners": ["<i>broker</i>"],"#);
    let response = format!(r#""name": "{name}Response","#);
    let schemas = dir.join("schemas");
    fs::create_dir(&schemas).unwrap();
    fs::write(schemas.join("A.json"), message("request", &request)).unwrap();
    fs::write(schemas.join("B.json"), message("response", &response)).unwrap();
    let data = format!(
        r#"{{ "type": "data", "name": "ERRORS", "validVersions": "0", "flexibleVersions": "0+",
           "fields": [ {{ "name": "B", "type": "int8", "versions": "0+", "about": "{about}" }} ] }}"#
    );
    fs::write(schemas.join("C.json"), data).unwrap();
    schemas
}

#[test]
#[ignore = "slow"]
fn text_from_external_schemas_is_escaped() {
    let temporary = tempfile::tempdir().unwrap();
    let schemas = hostile(temporary.path());
    let site = temporary.path().join("site");
    let run =
        kafscope(&["--schemas", schemas.to_str().unwrap(), "site", site.to_str().unwrap()], "");
    assert_eq!((run.status, run.stderr.as_str()), (0, ""));
    let pages = pages(&site);
    crawl(&pages);
    let entries: Vec<_> = fs::read_dir(temporary.path()).unwrap().collect();
    assert_eq!(entries.len(), 2, "something was written outside the output directory");
    // The API and the structure get pages with sanitised file names.
    let name = "scriptalert1script-v0-v1.html";
    for name in ["scriptalert1script.html", "scriptalert1script-v1.html", name, "ERRORS-2.html"] {
        let page = &pages[name];
        assert!(
            page.contains("&lt;script&gt;document.title=&#39;pwned&#39;&lt;/script&gt;"),
            "{name}"
        );
        assert!(!page.contains("<script>document") && !page.contains("<script>alert"), "{name}");
        assert!(!page.contains('\u{202e}'), "{name}");
        assert!(page.matches("<script>").count() <= 2, "{name}");
    }
    assert!(pages["index.html"].contains("&lt;script&gt;alert(1)&lt;/script&gt;"));
}

#[test]
fn foreign_files_are_not_overwritten() {
    let dir = tempfile::tempdir().unwrap();
    let site = dir.path().to_str().unwrap();
    fs::write(dir.path().join("index.html"), "mine").unwrap();
    let run = kafscope(&["site", site], "");
    assert_eq!(run.status, 2);
    assert_eq!(
        run.stderr,
        format!(
            "kafscope: {site} contains index.html, which was not generated by kafscope site; \
         use a new or empty directory, or one from a previous run\n"
        )
    );
    assert_eq!(fs::read_to_string(dir.path().join("index.html")).unwrap(), "mine");
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    // The output path is a file.
    let file = dir.path().join("index.html");
    let run = kafscope(&["site", file.to_str().unwrap()], "");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("cannot create directory"), "{}", run.stderr);
}

/// The API names of the rows that are not hidden.
fn visible_apis(document: &str) -> Vec<String> {
    let rows = document.split("<tr data-key=\"").skip(1);
    rows.filter(|row| !row.split('>').next().unwrap().contains(" hidden=\"\""))
        .map(|row| {
            let link = row.split("<a href=\"").nth(1).unwrap();
            link.split(".html").next().unwrap().to_owned()
        })
        .collect()
}

/// Also verifies that the page's content security policy allows its script.
#[test]
#[ignore = "slow"]
fn the_url_fragment_filters_the_index() {
    let index = &reference()["index.html"];
    assert_eq!(visible_apis(index).len(), ApiKey::all().count());
    assert!(index.contains("<div id=\"search\" class=\"search\"") && !index.contains("<input"));
    let Some(found) = document(index, "#q=quorum") else {
        return;
    };
    let found = visible_apis(&found);
    assert!(found.contains(&"DescribeQuorum".to_owned()), "{found:?}");
    assert!(found.len() < 20, "{found:?}");
}

#[test]
#[ignore = "slow"]
fn search_finds_names_keys_errors_and_kips() {
    let harness = r##"
<script>
const seen = [];
const box = () => document.querySelector("#search input");
const type = (text) => {
  box().value = text;
  box().dispatchEvent(new Event("input", { bubbles: true }));
  const rows = [...document.querySelectorAll("tr[data-q]")].filter((row) => row.offsetParent !== null);
  return rows.map((row) => row.querySelector("a").textContent);
};
const press = (element, key) =>
  element.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
seen.push(type("describe quorum").join());
seen.push(type("20").join());
seen.push(type("TOPIC_DELETION_DISABLED").join() + ":" + document.querySelector("tr:not([hidden]) .why").textContent);
seen.push(type("kip-322").join());
seen.push(type("deletes topics").join() + location.hash);
seen.push(document.querySelector("#search output").textContent);
seen.push(type("no such thing").length);
press(box(), "Escape");
seen.push(box().value + "=" + type("").length + location.hash);
box().blur();
press(document.body, "/");
seen.push(document.activeElement === box());
document.body.dataset.seen = seen.join(" | ");
</script>
"##;
    let Some(observations) = observations(&reference()["index.html"], harness) else {
        return;
    };
    let n_apis = ApiKey::all().count();
    assert_eq!(
        observations,
        [
            "DescribeQuorum".to_owned(),
            "DeleteTopics".to_owned(),
            "DeleteTopics:TOPIC_DELETION_DISABLED".to_owned(),
            "DeleteTopics".to_owned(),
            "DeleteTopics,DeleteShareGroupOffsets#q=deletes%20topics".to_owned(),
            format!("2 of {n_apis}"),
            "0".to_owned(),
            format!("={n_apis}"),
            "true".to_owned(),
        ]
    );
}

#[test]
#[ignore = "slow"]
fn search_finds_fields_and_lists_the_best_match_first() {
    let harness = r##"
<script>
const box = document.querySelector("#search input");
const type = (text) => {
  box.value = text;
  box.dispatchEvent(new Event("input"));
  return [...document.querySelectorAll("[data-q]")].filter((item) => item.offsetParent !== null);
};
const name = (item) => item.querySelector("a").textContent;
const found = (query, wanted) => type(query).find((item) => name(item) === wanted);
document.body.dataset.seen = [
  found("TopicId", "Fetch").querySelector(".why").textContent,
  Boolean(found("topic_id", "PartitionRecord")),
  Boolean(found("TopicId", "Heartbeat")),
  name(type("NOT_LEADER")[0]),
  name(type("offset")[0]),
  name(type("")[0]),
].join(" | ");
</script>
"##;
    if let Some(seen) = observations(&reference()["index.html"], harness) {
        let expected =
            ["TopicId", "true", "false", "NOT_LEADER_OR_FOLLOWER", "OffsetCommit", "Produce"];
        assert_eq!(seen, expected);
    }
}

#[test]
fn search_has_every_section_of_the_page_on_types() {
    let pages = reference();
    for heading in pages["types.html"].split("<h2 id=\"").skip(1) {
        let (anchor, _) = heading.split_once('"').unwrap();
        assert!(pages["index.html"].contains(&format!("\"types.html#{anchor}\"")), "{anchor}");
    }
}

#[test]
#[ignore = "slow"]
fn every_field_of_the_search_has_a_row_or_a_box_on_its_page() {
    let pages = reference();
    let all = parsed(&pages["index.html"]);
    let mut missing = Vec::new();
    let mut n_fields = 0;
    for (idx, item) in all.iter().enumerate() {
        let Some(fields) = item.attributes.get("data-fields") else {
            continue;
        };
        let url = all[idx..].iter().find_map(|it| it.attributes.get("href")).unwrap();
        let (stem, _) = url.split_once(".html").unwrap();
        for field in fields.split_whitespace() {
            let (name, version) = field.split_once(':').unwrap_or((field, ""));
            let layout = pages.get(&format!("{stem}-v{version}.html"));
            let page = layout.unwrap_or(&pages[&format!("{stem}.html")]);
            let labels =
                [format!("class=\"name\">{name}<"), format!("<b>{name}<"), format!("<b>{name}?<")];
            if !labels.iter().any(|label| page.contains(label)) {
                missing.push(format!("{stem} {field}"));
            }
            n_fields += 1;
        }
    }
    assert!(n_fields > 1_000);
    assert_eq!(missing, [""; 0]);
}

#[test]
#[ignore = "slow"]
fn the_url_fragment_selects_a_field_by_its_name() {
    if let Some(document) = document(&reference()["Produce-v13.html"], "#field=Acks") {
        assert!(document.contains("<span class=\"path\">ProduceRequest › Acks</span>"));
    }
    if let Some(document) = document(&reference()["Produce-v13.html"], "#field=Rack") {
        assert!(document.contains("tabindex=\"-1\"><b>Rack?</b>"));
    }
}

#[test]
fn the_schema_marks_tagged_fields() {
    let lines = reference()["CreateTopics-v7.html"].lines();
    let marked = Vec::from_iter(lines.filter(|line| line.contains("(<span class=\"w\">tag<")));
    assert_matches!(marked[..], [line] if line.contains("TopicConfigErrorCode"));
}

#[test]
#[ignore = "slow"]
fn enter_opens_the_best_match() {
    let cases = [
        ("AlterPartition", "AlterPartition.html"),
        ("fetch", "Fetch.html"),
        ("20", "DeleteTopics.html"),
        ("DeleteTopicsRequest", "DeleteTopics-v6.html#request"),
        ("DeleteTopics 5", "DeleteTopics-v5.html"),
        ("delete topics response v4", "DeleteTopics-v4.html#response"),
        ("Fetch-v13", "Fetch-v13.html"),
        ("DeleteTopics 99", "nothing"),
        ("error 73", "errors.html#TOPIC_DELETION_DISABLED"),
        ("error -1", "errors.html#UNKNOWN_SERVER_ERROR"),
        ("NOT_LEADER_FOR_PARTITION", "errors.html#NOT_LEADER_OR_FOLLOWER"),
        ("RecordBatch", "types.html#records"),
        ("message set", "types.html#message-sets"),
        ("zstd", "types.html#attributes"),
        ("TopicConfigErrorCode", "CreateTopics-v7.html#field=TopicConfigErrorCode"),
        ("topic_id", "Produce-v13.html#field=TopicId"),
        ("Acks", "Produce-v13.html#field=Acks"),
        ("last_offset_delta", "types.html#field=last_offset_delta"),
        ("__consumer_offsets", "structures.html#coordinators"),
        ("varint", "types.html#varints"),
        ("type", "types.html#numbers"),
        ("RequestHeader", "RequestHeader.html"),
    ];
    let script = r##"
const seen = [];
const box = document.querySelector("#search input");
navigation.addEventListener("navigate", (event) => {
  if (event.destination.sameDocument) return;
  seen[seen.length - 1] = event.destination.url.split("/").at(-1);
  event.preventDefault();
});
addEventListener("load", () => {
  for (const query of queries) {
    seen.push("nothing");
    box.value = query;
    box.dispatchEvent(new Event("input"));
    box.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter" }));
  }
  document.body.dataset.seen = seen.join(" | ");
});
"##;
    let harness = format!("<script>const queries = {:?};{script}</script>", cases.map(|it| it.0));
    let Some(observations) = observations(&reference()["index.html"], &harness) else {
        return;
    };
    assert_eq!(observations, cases.map(|it| it.1));
}

#[test]
#[ignore = "slow"]
fn the_search_link_focuses_the_box() {
    let script = r##"<script>
setTimeout(() => { document.body.dataset.seen = document.activeElement.tagName; }, 1000);
</script>"##;
    let page = reference()["index.html"].replace("Content-Security-Policy", "none") + script;
    let Some(document) = document(&page, "#search") else {
        return;
    };
    assert!(document.contains("data-seen=\"INPUT\""));
}

#[test]
#[ignore = "slow"]
fn the_code_of_a_problem_is_not_styled_as_a_code_block() {
    let harness = r##"<script>
document.body.insertAdjacentHTML("beforeend", '<ul class="problems"><li><span class="code"></span></li></ul>');
const border = (selector) => getComputedStyle(document.querySelector(selector)).borderTopWidth;
document.body.dataset.seen = border(".problems .code") + " | " + border("pre.code");
</script>"##;
    let Some(observations) = observations(&reference()["DeleteTopics-v6.html"], harness) else {
        return;
    };
    assert_eq!(observations, ["0px", "1px"]);
}

#[test]
#[ignore = "slow"]
fn grid_and_tree_selections_are_linked() {
    let page = &reference()["DeleteTopics-v6.html"];
    let harness = r##"
<script>
const seen = [];
const rows = () => [...document.querySelectorAll("tr.chosen")].map((row) => row.id).join();
const runs = () => [...document.querySelectorAll(".grid a.chosen")].map((run) => run.textContent).join(" ");
document.querySelector("#request .grid a.request").click();
seen.push(rows() + "=" + runs());
document.getElementById("response-n3").querySelector(".value").click();
seen.push(rows() + "=" + runs());
document.getElementById("request-n3").dispatchEvent(new PointerEvent("pointerover", { bubbles: true }));
seen.push(document.querySelectorAll("#request .grid .hover").length > 0);
seen.push(document.querySelector("details").open);
location.hash = "#request-example-n5";
setTimeout(() => {
  seen.push(rows() + document.querySelector("details").open);
  document.body.dataset.seen = seen.join(" | ");
}, 300);
</script>
"##;
    let Some(observations) = observations(page, harness) else {
        return;
    };
    assert_eq!(
        observations,
        ["request-n11=02", "response-n3=00 00 00 00 00", "true", "false", "request-example-n5true",]
    );
}

#[test]
#[ignore = "slow"]
fn the_url_fragment_selects_a_field() {
    let page = &reference()["DeleteTopics-v6.html"];
    let Some(document) = document(page, "#response-n3") else {
        return;
    };
    let selected = selected_tags(&document);
    assert!(selected.iter().any(|tag| tag.starts_with("tr id=\"response-n3\"")), "{selected:?}");
}
