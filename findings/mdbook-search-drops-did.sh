#!/usr/bin/env bash
# mdBook 0.5.2: the search cannot find DID (direct inward dialling), even in a title. Its index drops the term as the
# English stop word "did". Other abbreviations of the same page are found.
#
# Output seen:
#   DID: 0
#   IVR: 1
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -q -p "$work/tools" -c conda-forge mdbook=0.5.2 >/dev/null
mkdir src
echo '- [Numbers](numbers.md)' >src/SUMMARY.md
printf '# Route a DID to an IVR\n\nEach DID can have its own IVR.\n' >src/numbers.md
MDBOOK_LOG=error tools/bin/mdbook build
seen=$(node -e '
globalThis.window = {search: {}};
const elasticlunr = require(process.argv[1]);
require(process.argv[2]);
const index = elasticlunr.Index.load(window.search.index);
for (const term of ["DID", "IVR"]) console.log(`${term}: ${index.search(term, window.search.search_options).length}`);
' "$work"/book/elasticlunr*.js "$work"/book/searchindex*.js)
echo "$seen"
[ "$seen" = $'DID: 0\nIVR: 1' ]
