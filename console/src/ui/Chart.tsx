import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { moment, number } from "../text";
import { Card } from "./parts";

interface Props {
  title: string;
  unit: string;
  /** How many seconds the axis shows at least. */
  span: number;
  times: number[];
  lines: { name: string; colour: string; values: (number | null)[] }[];
  logarithmic?: boolean;
}

const height = 170;

function optionsOf({ lines, span, logarithmic }: Props): uPlot.Options {
  const axis = { stroke: "#7d8799", font: "11px Inter", ticks: { show: false }, grid: { stroke: "#7d879926", width: 1 } };
  const powers = logarithmic && { splits: [0.01, 0.1, 1, 10, 100, 1000, 10000], filter: (_: uPlot, all: number[]) => all };
  return {
    width: 100,
    height,
    legend: { show: false },
    cursor: { show: false },
    padding: [8, 14, 0, 0],
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - span), last] },
      y: logarithmic ? { distr: 3, range: [0.01, 10000] } : { range: (_, __, most) => [0, Math.max(1, most * 1.1)] },
    },
    axes: [
      {
        ...axis,
        grid: { show: false },
        size: 24,
        space: 70,
        incrs: [60, 120, 300, 900, 3600, 14400, 43200],
        values: (_, all) => all.map((second) => moment(second * 1000).slice(11, 16)),
      },
      { ...axis, size: 48, ...powers, values: (_, all) => all.map((value) => number(value)) },
    ],
    series: [
      {},
      ...lines.map(({ colour }) => ({
        stroke: colour,
        fill: `${colour}18`,
        width: 2,
        points: { show: false },
        paths: uPlot.paths.spline?.(),
      })),
    ],
  };
}

/** A moving average. A line of per-second values is too jagged to read. */
const smooth = (values: (number | null)[]) =>
  values.map((_, at) => {
    const near = values.slice(Math.max(0, at - Math.ceil(values.length / 60)), at + 1).filter((value) => value !== null);
    return near.length > 0 ? near.reduce((sum, value) => sum + value) / near.length : null;
  });

/** Lines over time. The legend shows their latest values. */
export function Chart(props: Props) {
  const { title, unit, times, lines } = props;
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const first = useRef(props);
  useEffect(() => {
    const element = box.current as HTMLElement;
    const chart = new uPlot(optionsOf(first.current), [[], ...first.current.lines.map(() => [])], element);
    const observer = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    plot.current = chart;
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, []);
  useEffect(() => plot.current?.setData([times, ...lines.map((line) => smooth(line.values))]), [times, lines]);
  const legend = lines.map(({ name, colour, values }) => (
    <small>
      <span class="dot" style={{ color: colour }} /> {name} <b>{number(values.at(-1) ?? 0)}</b> {unit}
    </small>
  ));
  return (
    <Card title={title} tools={legend}>
      <div class="chart" ref={box} role="img" aria-label={`${title} over time`} />
    </Card>
  );
}
