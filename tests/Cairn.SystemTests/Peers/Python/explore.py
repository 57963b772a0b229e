"""Runs seeded histories against Cairn and a peer, and shortens the first one in which they differ."""

import argparse
import random
import sys
from collections.abc import Callable
from dataclasses import dataclass


@dataclass
class Outcome:
    difference: str | None = None
    # A difference that Cairn itself has reported, or its refusal. It is no failure, but it must be rare.
    report: str | None = None


# Histories run in batches, because one import, backup or wait for replication serves all of them.
type Runner[Step] = Callable[[list[list[Step]]], list[Outcome]]


def read_seeds(description: str | None) -> range:
    parser = argparse.ArgumentParser(description=description, epilog="CAIRN_EXECUTABLE names the build to test.")
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--histories", type=int, default=200)
    options = parser.parse_args()
    return range(options.seed, options.seed + options.histories)


def shorten[Step](history: list[Step], difference: str, run: Runner[Step]) -> tuple[list[Step], str]:
    """Removes steps until the difference needs each of them. Any part of a history must be a valid history."""

    def without(removed: list[int]) -> list[Step]:
        return [step for index, step in enumerate(history) if index not in removed]

    while True:
        outcomes = run([without([index]) for index in range(len(history))])
        spare = [index for index, outcome in enumerate(outcomes) if outcome.difference is not None]
        # Steps that can each be left out cannot always be left out together.
        candidates = [without(spare[:count]) for count in sorted({len(spare), len(spare) // 2, min(len(spare), 1)} - {0}, reverse=True)]
        results = zip(candidates, run(candidates) if candidates else [], strict=True)
        shorter = next(((candidate, outcome.difference) for candidate, outcome in results if outcome.difference is not None), None)
        if shorter is None:
            return history, difference
        history, difference = shorter


def explore[Step](seeds: range, generate: Callable[[random.Random], list[Step]], run: Runner[Step], batch_size: int) -> None:
    reports = 0
    for start in range(0, len(seeds), batch_size):
        batch = seeds[start : start + batch_size]
        histories = [generate(random.Random(seed)) for seed in batch]
        for seed, history, outcome in zip(batch, histories, run(histories), strict=True):
            if outcome.difference is not None:
                print(f"Seed {seed}: {outcome.difference}\nLooking for a shorter history.", flush=True)
                shortest, difference = shorten(history, outcome.difference, run)
                sys.exit("\n".join([f"The shortest failing history of seed {seed}:", *(f"  {step}" for step in shortest), difference]))
            if outcome.report is not None:
                reports += 1
                print(f"Seed {seed} has a report: {outcome.report}")
        print(f"{start + len(batch)} histories without a difference, {reports} of them with a report or a refusal.", flush=True)
    if reports > max(1, len(seeds) // 20):
        sys.exit("More than 5 % of the histories have a report or a refusal.")
