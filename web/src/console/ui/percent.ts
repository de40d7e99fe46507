/** `share` is 0 to 1. Shares near either end get a decimal, and only all is 100 %. */
export function percent(share: number) {
  const rounded = Number((100 * share).toFixed(share < 0.1 || share > 0.99 ? 1 : 0));
  return `${share < 1 ? Math.min(rounded, 99.9) : rounded}\u00a0%`;
}
