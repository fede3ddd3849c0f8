// Lints the scripts of exported HTML pages. .ci/lint-javascript copies this file beside the packages that it imports.
import js from "@eslint/js";
import globals from "globals";

export default [js.configs.recommended, { languageOptions: { sourceType: "script", globals: globals.browser } }];
