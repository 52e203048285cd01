import { Chart, ChartOptions, Filler, LinearScale, LineController, LineElement, PointElement, Tooltip } from "chart.js";
import { ReactNode, useEffect, useRef } from "react";
import { lastValue, Point } from "../data/series";
import { clock } from "../text/format";
import { useTheme } from "./theme";

Chart.register(Filler, LinearScale, LineController, LineElement, PointElement, Tooltip);

export type Line = { label: string; points?: Point[] };
type Format = (value: number | undefined) => string;

const colour = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** Returns a step for at most four ticks, which is a round number in the unit that the axis shows. */
function tickStep(greatest: number, base: number) {
  const unit = base ** Math.floor(Math.log(greatest) / Math.log(base));
  return unit * [0.5, 1, 2, 5, 10, 20, 50, 100, 200, base / 2].find((step) => step * unit * 3 >= greatest)!;
}

function optionsFor(lines: Line[], format: Format, base: number): ChartOptions<"line"> {
  const points = lines.flatMap((line) => line.points ?? []);
  const end = points.length > 0 ? Math.max(...points.map((point) => point.x)) : Date.now();
  const begin = Math.min(end - 60_000, ...points.map((point) => point.x));
  const greatest = Math.max(2, ...points.map((point) => point.y ?? 0));
  const step = tickStep(greatest, base);
  const ticks = { color: colour("--muted"), font: { size: 11, family: colour("--font") }, maxRotation: 0 };
  const timeStep = end - begin > 300_000 ? 240_000 : end - begin > 100_000 ? 120_000 : 30_000;
  return {
    animation: false,
    maintainAspectRatio: false,
    interaction: { mode: "nearest", axis: "x", intersect: false },
    scales: {
      x: {
        type: "linear",
        min: begin,
        max: end,
        grid: { display: false, drawBorder: false },
        ticks: {
          ...ticks,
          includeBounds: false,
          stepSize: timeStep,
          align: "end",
          callback: (ms) => clock(Number(ms)),
        },
      },
      y: {
        min: 0,
        max: Math.ceil(greatest / step) * step,
        grid: { color: colour("--line"), drawBorder: false, tickLength: 0 },
        ticks: { ...ticks, padding: 8, stepSize: step, callback: (value) => (value ? format(Number(value)) : "0") },
      },
    },
    plugins: {
      tooltip: {
        callbacks: {
          title: ([item]) => clock(item.parsed.x),
          label: (item) => ` ${item.dataset.label}: ${format(item.parsed.y)}`,
        },
      },
    },
  };
}

interface ChartProps {
  title: string;
  lines: Line[];
  format: Format;
  /** 1024 for bytes. */
  base?: number;
  /** A text beside the title. */
  note?: ReactNode;
  /** The text in place of the lines while they have no values. */
  emptyText?: string;
}

/** A panel with the present values of up to two lines, and their last minutes. */
export function LiveChart({ title, lines, format, base = 1000, note, emptyText = "Waiting for data…" }: ChartProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const chart = useRef<Chart<"line", Point[]>>();
  const theme = useTheme();
  useEffect(() => {
    chart.current = new Chart(canvas.current!, { type: "line", data: { datasets: [] } });
    return () => chart.current!.destroy();
  }, []);
  useEffect(() => {
    chart.current!.options = optionsFor(lines, format, base);
    chart.current!.data.datasets = lines.map(({ label, points = [] }, index) => ({
      label,
      data: points,
      borderColor: colour(`--series-${index}`),
      backgroundColor: colour(`--series-${index}`) + "1f",
      pointBackgroundColor: colour(`--series-${index}`),
      borderWidth: 2,
      borderDash: index === 0 ? [] : [5, 3],
      // A value between two gaps has no line.
      pointRadius: points.map((_, at) => ((points[at - 1]?.y ?? points[at + 1]?.y ?? null) === null ? 2 : 0)),
      clip: 4,
      order: -index,
      fill: index === 0,
    }));
    chart.current!.update();
  }, [theme, ...lines.map((line) => line.points)]);

  const hasValues = lines.some((line) => line.points?.some((point) => point.y !== null));
  return (
    <section className="panel chart">
      <header>
        <h2>{title}</h2>
        <span className="muted">{note}</span>
      </header>
      <dl>
        {lines.map((line, index) => (
          <div key={line.label}>
            <dt>
              <span className={`swatch series-${index}`} />
              {line.label}
            </dt>
            <dd>{format(lastValue(line.points))}</dd>
          </div>
        ))}
      </dl>
      <div className={`plot ${hasValues ? "" : "without-values"}`}>
        <canvas ref={canvas} role="img" aria-label={`${title} in the last minutes`} />
        {!hasValues && <p>{emptyText}</p>}
      </div>
    </section>
  );
}
