
"use strict";
(() => {
  const root = document.documentElement;
  root.classList.add("js");

  const REFUSALS = {
    budget: "omitted to keep the page small; export fewer messages, or use --wide",
    cut: "the page has only part of this field; export it with --wide",
    empty: "this field has no bytes",
    gap: "some of these bytes were not captured",
    large: "this value is too large for a page; export it as JSON",
    none: "this field has no value",
    secret: "this field contains a hidden secret",
  };

  /** The page's URL, with the id of `target` as its fragment if there is one. */
  function urlOf(target) {
    return location.href.split("#")[0] + (target ? "#" + target.id : "");
  }

  /** Changes the current history entry. This may be forbidden inside a frame. */
  function replaceEntry(state, url) {
    try {
      history.replaceState(state, "", url);
    } catch {
      // The selection still works.
    }
  }

  /** Makes the current history entry name `target`, or nothing. */
  function setUrl(target) {
    // A saved scroll offset goes stale when other exchanges fold or unfold, so `follow` scrolls instead.
    history.scrollRestoration = target ? "manual" : "auto";
    replaceEntry(null, urlOf(target));
  }

  /** One message: its tree rows and byte runs, indexed by node number. */
  class Message {
    constructor(article) {
      this.article = article;
      this.prefix = article.dataset.prefix || "";
      this.table = article.querySelector("table.tree");
      this.bytes = article.querySelector(".bytes");
      // A node that the page leaves out is a hole.
      this.rows = [];
      for (const row of this.table ? this.table.tBodies[0].rows : []) this.rows[this.number(row)] = row;
      this.runs = new Map();
      for (const run of article.querySelectorAll("[data-n]")) {
        const n = Number(run.dataset.n);
        if (!this.runs.has(n)) this.runs.set(n, []);
        this.runs.get(n).push(run);
      }
      this.folded = new Set();
      this.chosen = null;
      this.hovered = [];
      this.highlighted = [];
      if (this.table) this.prepare();
      article.addEventListener("pointerover", (event) => this.hover(this.find(event.target)));
      article.addEventListener("pointerleave", () => this.hover(null));
      article.addEventListener("click", (event) => this.click(event));
      article.addEventListener("keydown", (event) => this.key(event));
      article.addEventListener("dragstart", (event) => {
        if (event.target.closest && event.target.closest("pre")) event.preventDefault();
      });
    }

    prepare() {
      this.table.setAttribute("role", "treegrid");
      this.rows.forEach((row, n) => {
        row.setAttribute("role", "row");
        row.setAttribute("aria-level", String(1 + this.depth(n)));
        row.tabIndex = n === 0 ? 0 : -1;
        for (const cell of row.cells) {
          cell.setAttribute("role", cell.tagName === "TH" ? "rowheader" : "gridcell");
        }
        // The arrow keys move through the rows, so Tab can leave the tree.
        row.querySelector("td.range a")?.setAttribute("tabindex", "-1");
        if (this.end(n) > n + 1) {
          row.setAttribute("aria-expanded", "true");
          const fold = document.createElement("span");
          fold.className = "fold";
          fold.setAttribute("aria-hidden", "true");
          row.cells[0].prepend(fold);
        }
      });
    }

    depth(n) {
      const name = [...this.rows[n].classList].find((name) => /^d\d+$/.test(name));
      return name ? Number(name.slice(1)) : 0;
    }

    /** One past the number of the node's last descendant. */
    end(n) {
      const row = this.rows[n];
      return Number((row && row.dataset.end) || n + 1);
    }

    /** The node that an element belongs to. */
    find(element) {
      if (!element.closest) return null;
      const run = element.closest("[data-n]");
      if (run) return Number(run.dataset.n);
      const row = element.closest("table.tree > tbody > tr");
      return row ? this.number(row) : null;
    }

    number(row) {
      return Number(row.id.slice(this.prefix.length + 1));
    }

    /** All elements that show a node or its descendants. */
    parts(n) {
      const parts = this.rows[n] ? [this.rows[n]] : [];
      for (let node = n; node < this.end(n); node++) {
        if (this.runs.has(node)) parts.push(...this.runs.get(node));
      }
      return parts;
    }

    hover(n) {
      for (const part of this.hovered) part.classList.remove("hover");
      this.hovered = n === null ? [] : this.parts(n);
      for (const part of this.hovered) part.classList.add("hover");
    }

    click(event) {
      const target = event.target;
      const fold = target.closest(".fold");
      if (fold) {
        this.fold(this.find(fold));
        return;
      }
      const link = target.closest("a");
      const isOwn = link && (link.matches(".b") || link.closest("td.range"));
      if (link && !isOwn) return;
      if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
      const n = this.find(target);
      if (n === null || String(getSelection())) return;
      if (isOwn) event.preventDefault();
      const from = link && link.matches(".b") ? "grid" : "tree";
      this.choose(n, from);
    }

    /** Selects a node and scrolls the other pane to it. */
    choose(n, from) {
      chosen?.clear();
      chosen = this;
      this.chosen = n;
      this.highlighted = this.parts(n);
      for (const part of this.highlighted) part.classList.add("chosen");
      const row = this.rows[n];
      const details = this.article.closest("details");
      if (details) details.open = true;
      // The height of the bar decides what is in view.
      status.show(this, n);
      if (row) {
        this.reveal(n);
        for (const other of this.rows) if (other && other.tabIndex === 0) other.tabIndex = -1;
        row.tabIndex = 0;
        row.setAttribute("aria-selected", "true");
        if (from === "address") row.scrollIntoView({ block: "center" });
        else row.scrollIntoView({ block: "nearest" });
      }
      setUrl(row);
      if (from !== "grid") this.showBytes();
    }

    firstRun() {
      return this.highlighted.find((part) => part.matches(".b"));
    }

    /** Scrolls the selected bytes into view within their pane. */
    showBytes() {
      const run = this.firstRun();
      if (!run) return;
      const pane = this.bytes.getBoundingClientRect();
      const rect = run.getBoundingClientRect();
      if (rect.top < pane.top || rect.bottom > pane.bottom) {
        this.bytes.scrollTop += rect.top - pane.top - pane.height / 3;
      }
    }

    clear() {
      for (const part of this.highlighted) part.classList.remove("chosen");
      const row = this.chosen === null ? null : this.rows[this.chosen];
      if (row) row.removeAttribute("aria-selected");
      this.highlighted = [];
      this.chosen = null;
    }

    /** Collapses or expands a node. */
    fold(n) {
      if (n === null || this.end(n) <= n + 1) return;
      if (!this.folded.delete(n)) this.folded.add(n);
      this.rows[n].setAttribute("aria-expanded", String(!this.folded.has(n)));
      let node = n + 1;
      while (node < Math.min(this.end(n), this.rows.length)) {
        if (this.rows[node]) this.rows[node].hidden = this.folded.has(n);
        const skips = !this.folded.has(n) && this.folded.has(node);
        node = skips ? this.end(node) : node + 1;
      }
    }

    parent(n) {
      for (let node = n - 1; node >= 0; node--) if (this.end(node) > n) return node;
      return null;
    }

    /** Expands the collapsed ancestors of a node. */
    reveal(n) {
      for (let node = this.parent(n); node !== null; node = this.parent(node)) {
        if (this.folded.has(node)) this.fold(node);
      }
    }

    path(n) {
      const names = [];
      for (let node = n; node !== null; node = this.parent(node)) {
        names.unshift(this.text(node, ".name"));
      }
      return names.slice(names.length > 1 ? 1 : 0).join(" \u203a ");
    }

    text(n, part) {
      const cell = this.rows[n] && this.rows[n].querySelector(part);
      return cell ? cell.textContent : "";
    }

    /** A node's bytes as `{ text }` in hex, or else `{ refusal }`. */
    hex(n) {
      const refusal = this.refusal(n, "noHex");
      if (refusal) return { refusal };
      // Descendants may be in another grid, of decompressed bytes.
      const grid = this.parts(n).find((part) => part.matches(".b")).closest("pre");
      const isInside = (run) => this.find(run) >= n && this.find(run) < this.end(n);
      const runs = [...grid.querySelectorAll(".b")].filter(isInside);
      return { text: runs.map((run) => run.textContent).join(" ") };
    }

    /** A node's value as `{ text }`, or else `{ refusal }`. */
    value(n) {
      const refusal = this.refusal(n, "noValue");
      if (refusal) return { refusal };
      const encoded = this.rows[n].dataset.value;
      return { text: encoded === undefined ? this.text(n, ".value") : decodeURIComponent(encoded) };
    }

    /** A node's URL as `{ text }`, or else `{ refusal }`. */
    link(n) {
      return this.rows[n] ? { text: urlOf(this.rows[n]) } : { refusal: REFUSALS.cut };
    }

    /** The reason against copying that the node's row has in `attribute`, if any. */
    refusal(n, attribute) {
      const isOmitted = !this.rows[n]?.querySelector(".value");
      return REFUSALS[isOmitted ? "cut" : this.rows[n].dataset[attribute]];
    }

    key(event) {
      if (event.ctrlKey || event.metaKey || event.altKey || !this.table) return;
      const row = event.target.closest("table.tree > tbody > tr");
      const isGrid = event.target.closest("pre.grid");
      if (!row && !isGrid) return;
      if (event.target.closest("a, button")) return;
      const n = row ? this.number(row) : this.chosen === null ? 0 : this.chosen;
      const next = this.move(event.key, n, Boolean(isGrid));
      if (next === undefined) return;
      event.preventDefault();
      if (next === null) return;
      this.choose(next, "keys");
      if (isGrid) this.firstRun()?.scrollIntoView({ block: "nearest" });
      else this.rows[next]?.focus({ preventScroll: true });
    }

    /** The node that a key moves to; `null` for no movement, `undefined` for an unbound key. */
    move(key, n, isGrid) {
      const shown = (node) => this.rows[node] && !this.rows[node].hidden;
      const step = (from, by) => {
        let node = from + by;
        while (node >= 0 && node < this.rows.length && !shown(node)) node += by;
        return node >= 0 && node < this.rows.length ? node : null;
      };
      const leaf = (from, by) => {
        let node = from + by;
        while (node >= 0 && node < this.rows.length && !this.runs.has(node)) node += by;
        return node >= 0 && node < this.rows.length ? node : null;
      };
      const isCompound = this.end(n) > n + 1;
      switch (key) {
        case "ArrowDown": return isGrid ? undefined : step(n, 1);
        case "ArrowUp": return isGrid ? undefined : step(n, -1);
        case "ArrowRight":
          if (isGrid) return leaf(n, 1);
          if (isCompound && this.folded.has(n)) { this.fold(n); return null; }
          return isCompound ? step(n, 1) : null;
        case "ArrowLeft":
          if (isGrid) return leaf(n, -1);
          if (isCompound && !this.folded.has(n)) { this.fold(n); return null; }
          return this.parent(n);
        case "Home": return isGrid ? undefined : 0;
        case "End": return isGrid ? undefined : step(this.rows.length, -1);
        case "Enter": return n;
        default: return undefined;
      }
    }
  }

  /** The status bar, which describes the selected node. */
  class Status {
    constructor() {
      this.bar = document.createElement("div");
      this.bar.className = "status";
      this.bar.hidden = true;
      this.line = this.span("line");
      this.line.setAttribute("role", "status");
      this.path = this.span("path", this.line);
      this.range = this.span("soft", this.line);
      this.value = this.span("", this.line);
      this.evidence = this.span("cited", this.line);
      this.refusal = this.span("refusal", this.line);
      const keys = this.span("keys");
      const addButton = (name, action) => {
        const button = document.createElement("button");
        button.type = "button";
        button.textContent = name;
        button.addEventListener("click", () => action(button));
        keys.append(button);
      };
      const copies = [
        ["Copy hex", () => this.message.hex(this.n)],
        ["Copy value", () => this.message.value(this.n)],
        ["Copy path", () => ({ text: this.message.path(this.n) })],
        ["Copy link", () => this.message.link(this.n)],
      ];
      for (const [name, content] of copies) {
        addButton(name, (button) => {
          const { text, refusal } = content();
          this.refusal.textContent = refusal ? "Not copied: " + refusal : "";
          if (refusal) button.textContent = name;
          else copy(text, button, name);
        });
      }
      addButton("Close", () => {
        this.message.rows[this.n]?.focus({ preventScroll: true });
        dismiss();
      });
      document.body.append(this.bar);
    }

    span(name, within) {
      const span = document.createElement("span");
      span.className = name;
      (within || this.bar).append(span, " ");
      return span;
    }

    show(message, n) {
      // The buttons are the next stops of Tab after the tree.
      if (this.message !== message) message.article.append(this.bar);
      this.message = message;
      this.n = n;
      this.bar.hidden = false;
      this.refusal.textContent = "";
      this.path.textContent = message.path(n);
      this.range.textContent = message.text(n, ".type") + " " + message.text(n, ".range");
      const value = message.text(n, ".value");
      this.value.textContent = value.length > 160 ? value.slice(0, 160) + "\u2026" : value;
      const link = document.querySelector(`.evidence a[href="#${message.prefix}n${n}"]`);
      const parts = [link?.closest("li").querySelector(".code"), link?.nextElementSibling];
      this.evidence.textContent = parts.map((part) => part?.textContent).join(" ").trim();
      root.style.setProperty("--bar", this.bar.offsetHeight + "px");
    }

    hide() {
      this.bar.hidden = true;
    }
  }

  async function copy(text, button, name) {
    try {
      await navigator.clipboard.writeText(text);
      button.textContent = "Copied";
    } catch {
      // Pages opened from disk may be denied access to the clipboard API.
      const area = document.createElement("textarea");
      area.value = text;
      document.body.append(area);
      area.select();
      button.textContent = document.execCommand("copy") ? "Copied" : "Not allowed";
      area.remove();
    }
    setTimeout(() => { button.textContent = name; }, 1200);
  }

  let chosen = null;
  const status = new Status();
  const messages = [];
  /** The links by which history entries were left, by the key in each entry's state. */
  const exits = new Map();

  function adopt(parent) {
    for (const article of parent.querySelectorAll(".message")) messages.push(new Message(article));
  }

  /** Opens the folded messages of an exchange, which are text until then. */
  function unfold(details) {
    const source = details.querySelector("noscript");
    if (source) {
      source.outerHTML = source.textContent;
      adopt(details);
    }
    details.open = true;
  }

  function deselect() {
    chosen?.clear();
    chosen = null;
    status.hide();
  }

  /** Drops the selection, also from the URL. */
  function dismiss() {
    deselect();
    setUrl(null);
  }

  function fieldName() {
    return /^#field=(\w+)$/.exec(location.hash)?.[1];
  }

  /** Focuses a field in a wire diagram. A sample has no row for a tagged field that it does not send. */
  function showInDiagram(name) {
    const label = [...document.querySelectorAll(".group li > b")].find((it) => it.textContent.replace("?", "") === name);
    if (!label) return;
    const box = label.parentNode;
    box.tabIndex = -1;
    box.scrollIntoView({ block: "center" });
    box.focus({ preventScroll: true, focusVisible: true });
  }

  /** The message and node that the URL fragment names: by id, or as the first with `#field=Name`. */
  function namedNode() {
    const name = fieldName();
    const [, prefix, n] = /^#(.*?)[nb](\d+)$/.exec(location.hash) ?? [];
    for (const message of messages) {
      const isNamed = (row, node) => row && message.text(node, ".name") === name;
      const node = name ? message.rows.findIndex(isNamed) : Number(n);
      if ((name || message.prefix === prefix) && message.rows[node]) return { message, node };
    }
    return null;
  }

  /** Opens the exchange and selects the node named in the URL fragment, and no other. */
  function follow() {
    deselect();
    const exchange = /^#x\d+/.exec(location.hash);
    const details = exchange && document.querySelector(exchange[0] + " > details");
    // A new history entry inherits the mode that `setUrl` gave the previous one.
    history.scrollRestoration = details ? "manual" : "auto";
    if (details) {
      unfold(details);
      const target = document.getElementById(location.hash.slice(1));
      if (target) {
        // The browser moves the focus only to a target that existed when the link was followed.
        if (!target.hasAttribute("tabindex")) target.tabIndex = -1;
        target.scrollIntoView();
        target.focus({ preventScroll: true });
      }
    }
    const { message, node } = namedNode() ?? {};
    if (message) {
      message.choose(node, "address");
      message.rows[node].focus({ preventScroll: true });
    } else if (fieldName()) {
      showInDiagram(fieldName());
    } else if (!details) {
      // Back restores the scroll offset, but not the focus.
      exits.get(history.state)?.focus({ preventScroll: true });
    }
  }

  document.addEventListener("click", (event) => {
    const link = event.target.closest('a[href^="#"]');
    if (!link || event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (link.getAttribute("href") === location.hash) {
      // No `hashchange` follows, although the target may have been folded since.
      setTimeout(follow);
    } else {
      const key = performance.timeOrigin + event.timeStamp;
      exits.set(key, link);
      replaceEntry(key, location.href);
    }
  });
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && chosen) dismiss();
  });
  const folds = document.querySelectorAll(".exchange > details");
  for (const details of folds) {
    details.addEventListener("toggle", () => details.open && unfold(details));
  }
  addEventListener("beforeprint", () => folds.forEach(unfold));
  addEventListener("hashchange", follow);
  // After Escape has cleared the fragment, Back does not change it.
  addEventListener("popstate", () => location.hash || follow());
  adopt(document);
  follow();
})();
