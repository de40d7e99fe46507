// Draws the book's `mermaid` blocks. The library is 3 MB, so only pages with a diagram load it.
(() => {
  const blocks = [...document.querySelectorAll("pre:has(> code.language-mermaid)")];
  if (blocks.length === 0) return;

  async function draw() {
    mermaid.initialize({startOnLoad: false, theme: "neutral"});
    for (const [index, block] of blocks.entries()) {
      const {svg} = await mermaid.render(`diagram-${index}`, block.querySelector("code").textContent);
      block.outerHTML = `<figure class="diagram">${svg}</figure>`;
    }
  }

  const library = document.createElement("script");
  library.src = `${path_to_root}mermaid/dist/mermaid.tiny.js`;
  library.onload = draw;
  document.head.append(library);
})();
