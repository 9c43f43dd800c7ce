// Converts the points of a subject into chart columns.
import { MEASURES, type Measure, type Point } from '../../contract/recording.ts'

/** More would be noise at a chart's width. */
const POINTS_MAX = 360

/** Returns times in seconds, then one column per measure. Long spans are averaged in intervals that stay fixed as time advances. */
export function columnsOf(
  points: readonly Point[],
  measures: readonly Measure[],
  fromMs: number,
  toMs: number,
): [number[], ...(number | null)[][]] {
  const within = points.filter(([atMs]) => atMs >= fromMs && atMs <= toMs)
  const stepMs = within.length > POINTS_MAX ? 1000 * Math.ceil((toMs - fromMs) / POINTS_MAX / 1000) : 1
  const steps = [...Map.groupBy(within, ([atMs]) => Math.floor(atMs / stepMs)).values()]
  const means = (index: number): (number | null)[] =>
    steps.map((step) => {
      const known = step.flatMap((point) => point[index] ?? [])
      return known.length > 0 ? known.reduce((sum, value) => sum + value) / known.length : null
    })
  return [means(0).map((ms) => Number(ms) / 1000), ...measures.map((measure) => means(1 + MEASURES.indexOf(measure)))]
}
