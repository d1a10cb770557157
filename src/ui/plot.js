// A line plot over the last minutes, as SVG. It knows nothing of the cluster.

const HEIGHT = 170, LEFT = 54, RIGHT = 14, TOP = 8, BOTTOM = 20;
// Each line also gets its own dash pattern, so that readers need not rely on colour.
const DASHES = ['', '6 4', '1 4', '10 4', '6 4 1 4', '3 4', '1 7', '12 3 3 3'];

function shape(tag, attributes, ...children) {
  const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

function stroke(index, path) {
  const node = shape('path', {d: path, 'stroke-dasharray': DASHES[index % DASHES.length]});
  node.style.color = `var(--line-${index % DASHES.length})`;
  return node;
}

// Returns a scale: its tick values, and a function that maps a value to a position between 0 and 1.
function linearScale(values) {
  const highest = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(highest / 4));
  const step = [1, 2, 5, 10].map(factor => factor * power).find(size => size * 4 >= highest);
  const steps = Math.ceil(highest / step);
  return {ticks: Array.from({length: steps + 1}, (_, i) => i * step), place: value => value / (steps * step)};
}

function logarithmicScale(values) {
  const low = Math.floor(Math.log10(Math.min(100, ...values)));
  const high = Math.ceil(Math.log10(Math.max(1000, ...values)));
  return {ticks: Array.from({length: high - low + 1}, (_, i) => 10 ** (low + i)), place: value => (Math.log10(value) - low) / (high - low)};
}

// Returns the short piece of a line that the legend shows beside its name.
export const swatch = index => shape('svg', {viewBox: '0 0 22 10', 'aria-hidden': true}, stroke(index, 'M1 5H21'));

// Each line is a list of values at equal steps, up to now. A null leaves a gap.
export function plot({title, lines, minutes, width, format, isLogarithmic}) {
  const scale = (isLogarithmic ? logarithmicScale : linearScale)(lines.flat().filter(value => value !== null));
  const x = share => (LEFT + share * (width - LEFT - RIGHT)).toFixed(1);
  const y = value => (TOP + (1 - scale.place(value)) * (HEIGHT - TOP - BOTTOM)).toFixed(1);
  const svg = shape('svg', {viewBox: `0 0 ${width} ${HEIGHT}`, role: 'img', 'aria-label': title});
  for (const tick of scale.ticks) {
    svg.append(shape('line', {x1: x(0), x2: x(1), y1: y(tick), y2: y(tick)}),
               shape('text', {x: LEFT - 6, y: y(tick), dy: 4, 'text-anchor': 'end'}, format(tick)));
  }
  for (let ago = 0; ago <= minutes; ago += width < 400 ? 2 : 1) {
    svg.append(shape('text', {x: x(1 - ago / minutes), y: HEIGHT - 4, 'text-anchor': 'middle'}, ago ? `−${ago} min` : 'now'));
  }
  lines.forEach((values, index) => {
    const step = (value, i) => {
      if (value === null) return '';
      const point = `${x(i / (values.length - 1))} ${y(value)}`;
      return (values[i - 1] ?? null) === null ? `M${point}h0` : `L${point}`;  // h0 draws a lone value as a dot
    };
    svg.append(stroke(index, values.map(step).join('')));
  });
  return svg;
}
