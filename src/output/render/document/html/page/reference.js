
"use strict";
(() => {
  /** A search box that filters a list by each item's keywords. */
  class Filter {
    constructor(container, items) {
      this.items = items.map((item) => ({
        item,
        words: item.dataset.q.split(" "),
        text: item.dataset.q,
        shown: item.textContent.toLowerCase(),
        why: item.querySelector(".why"),
      }));
      this.groups = [...document.querySelectorAll("[data-group]")];
      this.box = document.createElement("input");
      this.box.type = "search";
      this.box.placeholder = container.dataset.hint;
      this.box.setAttribute("aria-label", container.dataset.hint);
      this.box.autocomplete = "off";
      this.box.spellcheck = false;
      this.count = document.createElement("output");
      container.append(this.box, " ", this.count);
      container.hidden = false;
      this.box.addEventListener("input", () => this.apply());
      this.box.addEventListener("keydown", (event) => this.key(event));
      this.read();
      addEventListener("hashchange", () => this.read());
    }

    /** Reads the query from the URL fragment, if there is one. */
    read() {
      const match = /^#q=(.*)$/.exec(location.hash);
      if (match) {
        try {
          this.box.value = decodeURIComponent(match[1]);
        } catch {
          this.box.value = match[1];
        }
      }
      if (match || location.hash === "#search") this.box.focus();
      this.show();
    }

    apply() {
      const query = this.box.value.trim();
      try {
        const bare = location.pathname + location.search;
        history.replaceState(null, "", query ? "#q=" + encodeURIComponent(query) : bare);
      } catch {
        // Filtering works even if the URL cannot be updated.
      }
      this.show();
    }

    show() {
      const terms = this.box.value.toLowerCase().split(/\s+/).filter(Boolean);
      let left = 0;
      for (const entry of this.items) {
        const matches = terms.every((term) => this.matches(entry, term));
        entry.item.hidden = !matches;
        if (matches) left++;
        if (entry.why) entry.why.textContent = matches ? this.reason(entry, terms) : "";
      }
      for (const group of this.groups) group.hidden = !group.querySelector("[data-q]:not([hidden])");
      this.count.textContent = terms.length ? left + " of " + this.items.length : "";
    }

    /** A number must equal an API key, error code or KIP; other terms match as substrings. */
    matches(entry, term) {
      if (/^-?\d+$/.test(term)) {
        return entry.item.dataset.key === term || entry.words.includes("kip-" + term);
      }
      return entry.text.includes(term);
    }

    /** The matching keywords that are not visible in the item's text. */
    reason(entry, terms) {
      const hidden = terms.filter((term) => !entry.shown.includes(term));
      const words = entry.words.filter((word) => hidden.some((term) => word.includes(term)));
      const named = words.slice(0, 3).map((word) => word.toUpperCase()).join(", ");
      return words.length > 3 ? named + " \u2026" : named;
    }

    key(event) {
      if (event.key === "Escape") {
        this.box.value = "";
        this.apply();
      } else if (event.key === "Enter") {
        const first = this.items.find(({ item }) => !item.hidden);
        const link = first && first.item.querySelector("a");
        if (link) location.href = link.href;
      } else {
        return;
      }
      event.preventDefault();
    }
  }

  const container = document.getElementById("search");
  const items = [...document.querySelectorAll("[data-q]")];
  const filter = container && items.length ? new Filter(container, items) : null;

  document.addEventListener("keydown", (event) => {
    if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target.closest && event.target.closest("input, textarea, [contenteditable]")) return;
    event.preventDefault();
    if (filter) filter.box.select();
    else location.href = "index.html#search";
  });
})();
