//! Exported HTML pages in headless Chromium. Without Chromium these tests are skipped, unless `CI`
//! is set, in which case they fail.
//!
//! Each page is opened as a local file, and its DOM is inspected after its script has run. Clicks
//! and key presses come from an injected script, in a copy without the content security policy.

use std::env;

use crate::support::{
    chromium::{document, observations, selected_tags},
    export::{HOSTILE, export, request},
    html_checker::{elements, ids},
};

const TOPICS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
const SLOW_CONSUMER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/slow-consumer.pcap.zst");
const TWO_FAULTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/two-faults.txt");

const PHONE: (u32, u32) = (390, 720);

#[test]
#[ignore = "slow"]
fn url_fragment_selects_a_field_and_its_bytes() {
    let page = export(&[TOPICS, "7", "--format", "html"], "");
    // A selection proves that the page's own policy allows its script to run.
    let Some(document) = document(&page, "#x7r-n11") else {
        return;
    };
    let selected = selected_tags(&document);
    let rows: Vec<_> = selected.iter().filter(|tag| tag.starts_with("tr ")).collect();
    assert_eq!(rows.len(), 1, "{selected:?}");
    assert!(rows[0].contains("aria-selected=\"true\""));
    let runs: Vec<_> = selected.iter().filter(|tag| tag.starts_with("a ")).collect();
    assert!(!runs.is_empty() && runs.iter().all(|run| run.contains("href=\"#x7r-n11\"")));
    assert!(document.contains("role=\"treegrid\""));
    assert!(document.contains("Copy hex"));
}

#[test]
#[ignore = "slow"]
fn hostile_names_are_displayed_but_not_executed() {
    let page = export(&["-", "--format", "html", "--wide"], request(HOSTILE.as_bytes()));
    let Some(document) = document(&page, "") else {
        return;
    };
    assert!(document.contains("<title>DeleteTopics 0 request</title>"));
    assert!(!document.contains("pwned</title>"));
    assert_eq!(document.matches("<script").count(), 1);
    assert!(!document.contains(" onload="));
    // The name appears as readable text.
    assert!(document.contains("&lt;script&gt;document.title='pwned'&lt;/script&gt;"));
    assert!(document.contains("\\u{202e}"));
}

#[test]
#[ignore = "slow"]
fn clicks_and_keys_keep_tree_and_grid_selection_in_sync() {
    let page = export(&[TOPICS, "7", "--request", "--format", "html"], "");
    let harness = r##"
<script>
const seen = [];
const rows = () => [...document.querySelectorAll("tr.chosen")].map((row) => row.id).join();
const runs = () => [...document.querySelectorAll(".grid a.chosen")].map((run) => run.textContent).join(" ");
const note = (what) => seen.push(what + "=" + rows() + ":" + runs() + location.hash);
const press = (element, key) =>
  element.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
const row = (n) => document.getElementById("x7q-n" + n);
document.getElementById("x7q-b6").click();
note("byte");
row(3).querySelector(".value").click();
note("row");
row(3).focus();
press(row(3), "ArrowDown");
note("down");
press(document.activeElement, "ArrowLeft");
note("left");
press(document.activeElement, "ArrowLeft");
seen.push("folded=" + row(4).hidden + row(5).hidden + row(4).closest("table").querySelectorAll("tr[hidden]").length);
press(document.activeElement, "ArrowRight");
seen.push("opened=" + row(5).hidden);
row(3).dispatchEvent(new PointerEvent("pointerover", { bubbles: true }));
seen.push("hover=" + document.querySelectorAll(".grid .hover").length);
document.getElementById("x7q-b6").dispatchEvent(new PointerEvent("pointerover", { bubbles: true }));
seen.push("hover=" + [...document.querySelectorAll("tr.hover")].map((row) => row.id));
seen.push("status=" + document.querySelector(".status .path").textContent);
press(document.body, "Escape");
note("escape");
document.body.dataset.seen = seen.join(" | ");
</script>
"##;
    let Some(observations) = observations(&page, harness) else {
        return;
    };
    assert_eq!(
        observations,
        [
            "byte=x7q-n6:00 00 00 05#x7q-n6",
            "row=x7q-n3:00 13 00 04 00 00 00 05 00 08 63 6b 2d 61 64 6d 69 6e#x7q-n3",
            "down=x7q-n4:00 13#x7q-n4",
            "left=x7q-n3:00 13 00 04 00 00 00 05 00 08 63 6b 2d 61 64 6d 69 6e#x7q-n3",
            "folded=truetrue4",
            "opened=false",
            // Four header fields, the last spanning two rows, in both the hex and text columns.
            "hover=10",
            "hover=x7q-n6",
            "status=RequestHeader",
            "escape=:",
        ]
    );
}

#[test]
#[ignore = "slow"]
fn the_messages_of_a_long_page_are_built_when_they_are_opened() {
    let page = export(&[TOPICS, "--format", "html"], "");
    let harness = r##"
<script>
const seen = [];
const note = () => seen.push([...document.querySelectorAll(".message")].map((it) => it.id).join());
const after = (target, event, action) => new Promise((resolve) => {
  target.addEventListener(event, resolve, { once: true });
  action();
});
(async () => {
  note();
  const details = document.querySelector("#x3 details");
  await after(details, "toggle", () => details.querySelector("summary").click());
  note();
  await after(window, "hashchange", () => { location.hash = "#x7r-n11"; });
  note();
  seen.push(document.querySelector("tr.chosen").id);
  const grid = document.querySelector("#x7r .bytes").getBoundingClientRect();
  seen.push(grid.bottom > 0 && grid.top < innerHeight);
  document.body.dataset.seen = seen.join(" | ");
})();
</script>
"##;
    // Without scripts, they are part of the page.
    assert!(ids(&elements(&page)).any(|id| id == "x7r-n11"));
    let Some(observations) = observations(&page, harness) else {
        return;
    };
    assert_eq!(observations, ["", "x3q,x3r", "x3q,x3r,x7q,x7r", "x7r-n11", "true"]);
}

#[test]
#[ignore = "slow"]
fn a_link_focuses_its_row_until_another_is_selected() {
    let page = export(&[TOPICS, "--format", "html"], "");
    let harness = r##"
<script>
const seen = [];
const shaded = () => [...document.querySelectorAll(".tree tbody tr")]
  .filter((row) => getComputedStyle(row).backgroundColor !== "rgba(0, 0, 0, 0)")
  .map((row) => row.id).join();
addEventListener("hashchange", () => {
  seen.push(document.activeElement.id, shaded());
  document.querySelector("#x7r-n3 .value").click();
  seen.push(shaded());
  if (seen.length === 3) location.hash = "#x7r-n11";
  else document.body.dataset.seen = seen.join(" | ");
});
location.hash = "#x7r-n11";
</script>
"##;
    let Some(observations) = observations(&page, harness) else {
        return;
    };
    // The first link has to build the row, and the second finds it there.
    assert_eq!(observations, ["x7r-n11", "x7r-n11", "x7r-n3"].repeat(2));
}

#[test]
#[ignore = "slow"]
fn no_time_label_is_cut() {
    let page = export(&[TOPICS, "--format", "html", "--messages", "0"], "");
    let harness = r##"
<script>
const label = [...document.querySelectorAll(".axis text")].at(-1);
label.setAttribute("x", "100%");
label.scrollIntoView();
const box = label.getBoundingClientRect();
document.body.dataset.seen = document.elementFromPoint(box.right - 3, box.top + box.height / 2) === label;
</script>
"##;
    let Some(observations) = observations(&page, harness) else {
        return;
    };
    assert_eq!(observations, ["true"]);
}

/// Runs the statements `steps` once `page` has loaded, and returns what they push to `seen`.
/// `navigate(action)` waits until the page has followed the new fragment, and `reload()` runs the
/// steps again with `isReloaded` set.
fn after_steps(page: &str, steps: &str) -> Option<Vec<String>> {
    let helpers = r##"
const isReloaded = "seen" in sessionStorage;
const seen = JSON.parse(sessionStorage.seen ?? "[]");
const settle = () => new Promise((resolve) => setTimeout(resolve, 200));
const navigate = (action) => new Promise((resolve) => {
  addEventListener("hashchange", resolve, { once: true });
  action();
}).then(settle);
const open = (prefix) => navigate(() => document.querySelector(`.findings a[href^="${prefix}"]`).click());
const reload = () => new Promise(() => {
  sessionStorage.seen = JSON.stringify(seen);
  location.reload();
});
const bar = document.querySelector(".status");
const button = (name) => [...bar.querySelectorAll("button")].find((it) => it.textContent === name);
const selection = () => document.querySelector("tr.chosen")?.id ?? "none";
const isVisible = (element) => {
  const box = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2));
};
"##;
    let harness = format!(
        "<script>addEventListener('load', async () => {{ {helpers} await settle(); {steps}
         document.body.dataset.seen = seen.join(' | '); }});</script>"
    );
    observations(page, &harness)
}

/// Like [`after_steps`], in a frame of this size. Headless Chromium has no window as narrow as a phone.
fn in_frame((width, height): (u32, u32), page: &str, steps: &str) -> Option<Vec<String>> {
    let steps = format!(
        r##"
if (window === top) {{
  const frame = Object.assign(document.createElement("iframe"), {{ src: "?framed", width: {width}, height: {height} }});
  document.body.prepend(frame);
  seen.push(...await new Promise((resolve) => addEventListener("message", (event) => resolve(event.data))));
}} else {{
  {steps}
  top.postMessage(seen, "*");
}}
"##
    );
    after_steps(page, &steps)
}

#[test]
#[ignore = "slow"]
fn a_reload_shows_the_selected_field_although_other_exchanges_have_folded() {
    let steps = r##"
if (!isReloaded) {
  await open("#x36");
  await navigate(() => history.back());
  await open("#x52");
  await reload();
}
seen.push(selection(), isVisible(document.querySelector("tr.chosen")));
"##;
    if let Some(seen) = after_steps(&export(&[SLOW_CONSUMER, "--format", "html"], ""), steps) {
        assert_eq!(seen, ["x52q-n16", "true"]);
    }
}

#[test]
#[ignore = "slow"]
fn back_and_forward_move_the_selection_and_its_link() {
    let steps = r##"
navigator.clipboard.writeText = async (text) => seen.push(new URL(text).hash);
scrollTo(0, 40);
await open("#x52");
await navigate(() => history.back());
seen.push(selection(), bar.hidden, scrollY);
await navigate(() => history.forward());
await open("#x36");
await navigate(() => history.back());
seen.push(selection(), isVisible(document.querySelector("tr.chosen")));
button("Copy link").click();
await navigate(() => { location.hash = "#x36"; });
seen.push(selection(), bar.hidden);
"##;
    if let Some(seen) = after_steps(&export(&[SLOW_CONSUMER, "--format", "html"], ""), steps) {
        assert_eq!(seen, ["none", "true", "40", "x52q-n16", "true", "#x52q-n16", "none", "true"]);
    }
}

#[test]
#[ignore = "slow"]
fn on_a_phone_the_bar_stays_on_top_fits_and_closes() {
    let steps = r##"
const value = [...document.querySelectorAll(".value")].findLast((it) => it.textContent.includes("xxx"));
value.click();
seen.push(bar.scrollWidth <= bar.clientWidth, bar.offsetHeight < innerHeight / 3);
// Move the grid under the buttons.
scrollTo(0, 0);
const grid = document.querySelector(".bytes");
grid.before(Object.assign(document.createElement("div"), { style: `height: ${innerHeight - 100 - grid.getBoundingClientRect().top}px` }));
seen.push([...bar.querySelectorAll("button")].every(isVisible));
button("Close").click();
seen.push(selection(), bar.hidden, location.hash);
"##;
    let page = export(&["-", "--format", "html", "--wide"], request(&[b'x'; 200]));
    if let Some(seen) = in_frame(PHONE, &page, steps) {
        assert_eq!(seen, ["true", "true", "true", "none", "true", ""]);
    }
}

#[test]
#[ignore = "slow"]
fn a_phone_shows_the_api_and_info_of_each_exchange_first_and_a_legible_grid() {
    let steps = r##"
const list = document.querySelector(".exchanges .scroll");
const headings = [...list.querySelectorAll("th:not([data-repeated])")];
const isInView = (it) => it.getBoundingClientRect().right <= list.getBoundingClientRect().right;
seen.push(headings.filter(isInView).map((it) => it.textContent).join(), headings.every((it) => it.offsetWidth));
await open("#x36");
const grid = document.querySelector("#x36 .grid");
seen.push(parseFloat(getComputedStyle(grid).fontSize) >= 10, grid.scrollWidth <= grid.clientWidth);
"##;
    if let Some(seen) = in_frame(PHONE, &export(&[SLOW_CONSUMER, "--format", "html"], ""), steps) {
        assert_eq!(seen, ["n,API,info", "true", "true", "true"]);
    }
}

#[test]
#[ignore = "slow"]
fn the_grid_follows_the_arrow_keys() {
    let steps = r##"
await navigate(() => { location.hash = "#x44r"; });
const grid = document.querySelector("#x44r .grid");
let [nMoves, nHidden] = [0, 0];
for (let before; before !== selection(); nMoves++) {
  before = selection();
  grid.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
  const run = document.querySelector(".b.chosen");
  if (run && !isVisible(run)) nHidden++;
}
seen.push(nMoves > 50, nHidden);
"##;
    let page = export(&[SLOW_CONSUMER, "--format", "html"], "");
    if let Some(seen) = in_frame((1280, 800), &page, steps) {
        assert_eq!(seen, ["true", "0"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_link_works_twice_and_gets_the_focus_back() {
    let steps = r##"
const link = document.querySelector('.findings a[href^="#x36"]');
await open("#x36");
const row = document.activeElement;
const stops = [...document.querySelectorAll("a[href], button, [tabindex]")].filter((it) => it.tabIndex >= 0);
seen.push(stops[stops.indexOf(row) + 1].textContent);
row.closest("tbody").querySelector(".fold").click();
seen.push(row.hidden);
link.click();
await settle();
seen.push(isVisible(row));
await navigate(() => history.back());
seen.push(document.activeElement === link);
await navigate(() => link.click());
document.dispatchEvent(new KeyboardEvent("keydown", { key: "Escape" }));
await new Promise((resolve) => { addEventListener("popstate", resolve); history.back(); });
seen.push(document.activeElement === link);
"##;
    if let Some(seen) = after_steps(&export(&[SLOW_CONSUMER, "--format", "html"], ""), steps) {
        assert_eq!(seen, ["Copy hex", "true", "true", "true", "true"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_link_under_problems_selects_its_fault() {
    let steps = r##"
for (const link of document.querySelectorAll(".findings a")) {
  await navigate(() => link.click());
  const row = document.querySelector("tr.chosen.has-error");
  seen.push(row.querySelector(".name").textContent);
}
"##;
    if let Some(seen) = after_steps(&export(&[TWO_FAULTS, "--format", "html"], ""), steps) {
        assert_eq!(seen, ["unexpected", "ThrottleTimeMs"]);
    }
}
