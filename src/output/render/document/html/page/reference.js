
"use strict";
(() => {
  /** A name without case and separators, so that `delete topics` equals `DeleteTopics`. */
  function bare(name) {
    return name.toLowerCase().replace(/[\s_]|-(?!\d)/g, "");
  }

  /** Splits a query such as `FetchRequest v13` into a name, a side and a version. */
  function parseMessage(terms) {
    const version = terms.slice(1).find((term) => /^v?\d+$/.test(term));
    const rest = bare(terms.filter((term) => term !== version).join(""));
    const [, name, side] = /^(.*?)(request|response)?$/.exec(rest);
    return { name, side, version: version?.replace("v", "") };
  }

  /** Splits `TopicId:13` into the name of a field and the newest version that has it. */
  function parseField(text) {
    const [name, version] = text.split(":");
    return { name, key: bare(name), version };
  }

  /** An item of the list that is searched. */
  class Entry {
    constructor(item) {
      this.item = item;
      this.text = item.dataset.q;
      this.words = this.text.split(" ");
      this.shown = item.textContent.toLowerCase();
      this.why = item.querySelector(".why");
      this.link = item.querySelector("a");
      this.name = bare(this.link.textContent);
      this.otherNames = (item.dataset.names || "").split(" ").map(bare);
      this.fields = item.dataset.fields?.split(" ").map(parseField) ?? [];
      this.versions = [...item.querySelectorAll(".vs a")];
      this.isOtherPage = Boolean(item.closest(".others"));
    }

    /** What the query opens, and a rank that is lowest for the best match; `null` if none. */
    match(terms) {
      if (!terms.length) return this.isOtherPage ? null : this.result(0);
      const query = bare(terms.join(""));
      if (query === this.name) return this.result(0);
      if (query && this.otherNames.includes(query)) return this.result(1);
      const message = this.matchMessage(parseMessage(terms));
      if (message) return message;
      // "error" and "type" also name fields, but mean the pages about them.
      if (this.link.pathname.endsWith(`/${query}s.html`)) return this.result(4);
      const fields = this.namedFields(terms);
      const exact = fields.find(({ key }) => key === query);
      if (exact && !this.name.includes(query)) return this.fieldResult(exact, 5);
      if (!terms.every((term) => this.has(term))) return fields.length ? this.fieldResult(fields[0], 9) : null;
      if (query === this.item.dataset.key) return this.result(2);
      return this.result(this.rank(query));
    }

    /** Opens the row of a field, in the newest layout that has it. */
    fieldResult({ name, version }, rank) {
      const layout = this.versions.find((link) => link.textContent === version) ?? this.link;
      const url = `${layout.href.split("#")[0]}#field=${name}`;
      return { rank, title: `${name} in ${this.link.textContent}`, url };
    }

    /** Matches a version or a side of an API, and opens the layout. */
    matchMessage({ name, side, version }) {
      if (!name || !(side || version) || !this.name.includes(name)) return null;
      // The link to an unsupported version has a class.
      const latest = this.versions.findLast((link) => !link.className) || this.versions.at(-1);
      const link = version ? this.versions.find((link) => link.textContent === version) : latest;
      if (!link) return null;
      const title = `${this.link.textContent} v${link.textContent} ${side || ""}`.trim();
      return { rank: this.rank(name), title, url: link.href + (side ? "#" + side : "") };
    }

    /** The fields whose names start with the whole query. Single terms would match almost every API. */
    namedFields(terms) {
      const query = bare(terms.join(""));
      return this.fields.filter(({ key }) => query && key.startsWith(query));
    }

    result(rank) {
      return { rank, title: this.link.textContent, url: this.link.href };
    }

    rank(name) {
      if (this.name === name) return 0;
      if (this.name.startsWith(name)) return this.isOtherPage ? 6 : 3;
      if (this.name.includes(name)) return this.isOtherPage ? 7 : 4;
      return 8;
    }

    /** A number must equal an API key, error code or KIP; other terms match as substrings. */
    has(term) {
      if (/^-?\d+$/.test(term)) {
        return this.item.dataset.key === term || this.words.includes("kip-" + term);
      }
      return this.text.includes(term);
    }

    /** The matching keywords that are not visible in the item's text. */
    reason(terms) {
      const hidden = terms.filter((term) => !this.shown.includes(term));
      const keywords = this.words.filter((word) => hidden.some((term) => word.includes(term)));
      const fields = hidden.length ? this.namedFields(terms).map(({ name }) => name) : [];
      const words = fields.length ? fields : keywords.map((word) => word.toUpperCase());
      const named = words.slice(0, 3).join(", ");
      return words.length > 3 ? named + " \u2026" : named;
    }
  }

  /** A search box that filters a list by each item's keywords, and puts the best matches first. */
  class Filter {
    constructor(container, items) {
      this.container = container;
      this.query = "";
      this.entries = items.map((item) => new Entry(item));
      this.groups = [...document.querySelectorAll("[data-group]")];
      this.box = document.createElement("input");
      this.box.type = "search";
      this.box.placeholder = container.dataset.hint;
      this.box.setAttribute("aria-label", container.dataset.hint);
      this.box.autocomplete = "off";
      this.box.spellcheck = false;
      this.count = document.createElement("output");
      this.opens = document.createElement("span");
      this.opens.className = "opens";
      container.append(this.box, " ", this.count, " ", this.opens);
      container.hidden = false;
      // A browser that navigates to `#search` focuses the container, even after this script has run.
      container.tabIndex = -1;
      container.addEventListener("focus", () => this.box.focus());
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
        const plain = location.pathname + location.search;
        history.replaceState(null, "", query ? "#q=" + encodeURIComponent(query) : plain);
      } catch {
        // Filtering works even if the URL cannot be updated.
      }
      this.show();
    }

    show() {
      // Moving the items again would undo the jump to one that a link names.
      if (this.query === this.box.value) return;
      this.query = this.box.value;
      const terms = this.query.toLowerCase().split(/\s+|-(?=v\d)/).filter(Boolean);
      const found = [];
      for (const entry of this.entries) {
        const match = entry.match(terms);
        entry.item.hidden = !match;
        if (match) found.push({ ...match, item: entry.item });
        if (entry.why) entry.why.textContent = match ? entry.reason(terms) : "";
      }
      found.sort((left, right) => left.rank - right.rank);
      this.best = found[0];
      for (const { item } of found) item.parentNode.append(item);
      const groups = new Set(found.map(({ item }) => item.closest("[data-group]")).filter(Boolean));
      for (const group of this.groups) group.hidden = !groups.has(group);
      this.container.after(...(terms.length ? groups : this.groups));
      this.count.textContent = terms.length ? this.counts() : "";
      this.opens.textContent = terms.length && this.best ? "Enter opens " + this.best.title : "";
    }

    counts() {
      const found = this.entries.filter((entry) => !entry.item.hidden);
      const nOthers = found.filter((entry) => entry.isOtherPage).length;
      const nListed = this.entries.filter((entry) => !entry.isOtherPage).length;
      const others = nOthers ? `, and ${nOthers} on other pages` : "";
      return `${found.length - nOthers} of ${nListed}${others}`;
    }

    key(event) {
      if (event.key === "Escape") {
        this.box.value = "";
        this.apply();
      } else if (event.key === "Enter") {
        if (this.best) location.href = this.best.url;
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
