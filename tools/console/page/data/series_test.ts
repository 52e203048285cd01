import assert from "assert";
import test from "node:test";
import { HISTORY_MS, quantile, rate, trend, withPoint } from "./series";

const seriesOf = (values: (number | null)[]) => values.map((y, index) => ({ x: index * 2000, y }));

test("a counter that was reset has no rate", () => {
  assert.deepEqual(
    [rate("10", "30", 2000), rate("30", "10", 2000), rate(undefined, "10", 2000)],
    [10, undefined, undefined],
  );
});

test("a series forgets old points and shows a pause as a gap", () => {
  assert.deepEqual(
    withPoint(
      [
        { x: 0, y: 1 },
        { x: 5, y: 2 },
      ],
      HISTORY_MS,
      3,
    ).map((point) => point.y),
    [2, null, 3],
  );
});

test("the swings between two commits are no trend", () => {
  assert.equal(trend(seriesOf([0, 20, null, 60]))!.toFixed(3), "10.000");
  assert.equal(trend(seriesOf([0, 200, 400, 100, 300, 0, 200, 400, 100, 300])), 0);
  assert.equal(trend(seriesOf([5])), undefined);
  assert.equal(trend(), undefined);
});

test("a quantile is interpolated within its bucket", () => {
  assert.deepEqual(
    [quantile(0.75, [1, 3], [2, 2, 0]), quantile(0.99, [1, 3], [0, 0, 1]), quantile(0.5, [1], [0, 0])],
    [2, 3, undefined],
  );
});
