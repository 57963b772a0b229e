import { expect, it } from 'vitest';
import { Day, growthOf, type Point } from './growth';

const days = (...used: number[]) => used.map((bytes, i): Point => [1.8e9 + i * Day, bytes]);

it('follows the trend and not the last jump', () => {
  expect(growthOf(days(100, 110, 120))).toBeCloseTo(10);
  expect(growthOf(days(100, 100, 100, 100, 200))).toBeCloseTo(20);
  expect(growthOf(days(100, 50))).toBeCloseTo(-50);
});

it('forecasts nothing from less than a day', () => {
  expect(growthOf([])).toBeNull();
  expect(growthOf([[0, 1], [Day - 1, 9]])).toBeNull();
});
