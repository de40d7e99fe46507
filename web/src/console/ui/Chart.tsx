// A chart of values in steps of time. The SVG is stretched to its box, and all texts are HTML, so nothing is measured.
import {useState} from "preact/hooks";
import {NONE, ifSet} from "./format";

/** The width and height of the SVG's coordinates, which are therefore also percentages. */
const SIZE = 100;
/** The share of a step that stays free between two bars. */
const BAR_GAP = 0.2;
/** Tops of the scale within a decade. Their halves are round too. */
const ROUND_TOPS = [1, 2, 3, 4, 5, 6, 8, 10];

export interface Series {
  label: string;
  color: "blue" | "orange" | "grey";
  /** Tells two lines apart without their colours. */
  isDashed?: boolean;
  /** One for each step. A line has a gap where a value is missing. */
  values: (number | undefined)[];
}

export interface Axis {
  /** The start of each step, and the end of the last one. */
  edges: number[];
  tick(position: number): string;
  name(step: number): string;
}

interface ChartProps {
  title: string;
  axis: Axis;
  series: Series[];
  format(value: number): string;
  /** Draws stacked bars in place of lines. */
  bars?: boolean;
  /** The scale reaches at least this value, so that small noise looks small. */
  leastTop: number;
  bottom?: number;
}

/** Converts positions and values to the SVG's coordinates. */
interface Scale {
  x(step: number): number;
  y(value: number): number;
}

const sumAt = (series: Series[], step: number) => series.reduce((sum, {values}) => sum + (values[step] ?? 0), 0);

function topOf({series, bars, leastTop}: ChartProps) {
  const values = bars ? series[0].values.map((_, step) => sumAt(series, step)) : series.flatMap(({values}) => values);
  const highest = Math.max(...values.map((value) => value ?? 0));
  if (highest <= leastTop) return leastTop;
  const decade = 10 ** Math.floor(Math.log10(highest));
  return decade * (ROUND_TOPS.find((top) => top * decade >= highest) ?? 10);
}

function linePath({values}: Series, {x, y}: Scale) {
  const parts = values.map((value, step) => {
    if (value == null) return "";
    const point = `${(x(step) + x(step + 1)) / 2} ${y(value)}`;
    if (values[step - 1] != null) return `L${point}`;
    // A value between two gaps would be invisible as a point, so it spans its step.
    return values[step + 1] == null ? `M${x(step)} ${y(value)}H${x(step + 1)}` : `M${point}`;
  });
  return parts.join("");
}

function barsPath({values}: Series, below: Series[], {x, y}: Scale) {
  const parts = values.map((value, step) => {
    const base = sumAt(below, step);
    const margin = ((x(step + 1) - x(step)) * BAR_GAP) / 2;
    return value ? `M${x(step) + margin} ${y(base)}V${y(base + value)}H${x(step + 1) - margin}V${y(base)}Z` : "";
  });
  return parts.join("");
}

function Legend({series, format, step}: Pick<ChartProps, "series" | "format"> & {step?: number}) {
  return series.map(({label, color, isDashed, values}) => (
    <small class="text-nowrap">
      <span class={`swatch ${color} ${isDashed ? "dashed" : ""}`} /> {label}{" "}
      {step !== undefined && <strong>{ifSet(values[step], format) || NONE}</strong>}
    </small>
  ));
}

/** The pointer selects a step and shows its values. A hidden slider does the same for keyboards and screen readers. */
export function Chart(chart: ChartProps) {
  const {title, axis, series, format, bars, bottom = 0} = chart;
  const {edges} = axis;
  const [selected, select] = useState<number>();
  const lastStep = edges.length - 2;
  const step = Math.min(selected ?? lastStep, lastStep);
  const top = topOf(chart);
  const span = edges[lastStep + 1] - edges[0] || 1;
  const scale: Scale = {
    x: (step) => (SIZE * (edges[step] - edges[0])) / span,
    y: (value) => (SIZE * (top - value)) / (top - bottom),
  };
  const point = (event: PointerEvent) => {
    const {left, width} = (event.currentTarget as Element).getBoundingClientRect();
    const position = edges[0] + (span * (event.clientX - left)) / width;
    select(
      Math.max(
        0,
        edges.findLastIndex((edge) => edge <= position),
      ),
    );
  };
  const readings = series.map(({label, values}) => `${label} ${ifSet(values[step], format) || "none"}`);
  return (
    <figure class="chart">
      <figcaption>
        <strong class="me-auto">{title}</strong>
        {selected !== undefined && <small>{axis.name(step)}</small>}
      </figcaption>
      <div class="y-ticks" aria-hidden>
        {[top, (top + bottom) / 2, bottom].map((value) => (
          <small>{format(value)}</small>
        ))}
      </div>
      <svg
        viewBox={`0 0 ${SIZE} ${SIZE}`}
        preserveAspectRatio="none"
        aria-hidden
        onPointerMove={point}
        onPointerDown={point}
        onPointerLeave={({pointerType}) => pointerType === "mouse" && select(undefined)}
      >
        <path class="grid" d={`M0 0H${SIZE}M0 ${SIZE / 2}H${SIZE}M0 ${SIZE}H${SIZE}`} />
        {selected !== undefined && <rect x={scale.x(step)} width={scale.x(step + 1) - scale.x(step)} height={SIZE} />}
        {series.map((one, index) => (
          <path
            class={`${bars ? "bars" : "line"} ${one.color} ${one.isDashed ? "dashed" : ""}`}
            d={bars ? barsPath(one, series.slice(0, index), scale) : linePath(one, scale)}
          />
        ))}
      </svg>
      <div class="x-ticks" aria-hidden>
        {[0, 0.5, 1].map((share) => (
          <small>{axis.tick(edges[0] + share * span)}</small>
        ))}
      </div>
      <div class="legend">
        <Legend series={series} format={format} step={selected === undefined ? undefined : step} />
      </div>
      <input
        type="range"
        class="visually-hidden"
        max={lastStep}
        value={step}
        aria-label={`${title} over time`}
        aria-valuetext={`${axis.name(step)}: ${readings.join(", ")}`}
        onInput={(event) => select(event.currentTarget.valueAsNumber)}
        onFocus={() => select(step)}
        onBlur={() => select(undefined)}
      />
    </figure>
  );
}
