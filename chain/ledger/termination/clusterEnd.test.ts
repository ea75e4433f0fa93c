// The end that is told beforehand is the one that comes.
import { expect, it } from 'vitest';
import { HOUR_MS } from '../../../api/durations.js';
import { changeParameters, parametersIn } from '../parameters/parameters.js';
import { hourOf } from '../rewards/participants.js';
import { Overlay } from '../state.js';
import { MemoryState } from '../memoryState.js';
import { EconomyWorld } from '../testing/economyWorld.js';
import { clusterEnd, END_KEYS } from './clusterEnd.js';
import { terminate } from './termination.js';
import { terminationOf } from './terminationRecord.js';
import { watchCluster } from './watchCluster.js';

function passHour(world: EconomyWorld, active: number, failedRounds = 0): void {
  const hour = hourOf(world.block.timestamp);
  world.block = { ...world.block, timestamp: hour + HOUR_MS, parameters: parametersIn(world.state, world.genesis) };
  watchCluster(world.state, world.block, { hour, slots: 60, lastSlot: 0, blocks: 100, certified: 100, failedRounds }, active);
}
const endOf = ({ state, genesis }: EconomyWorld) => clusterEnd(new Overlay(new MemoryState(END_KEYS.flatMap((key) => [...state.list(key)]))), genesis);

it.each([['insufficientNodes', 2, 0], ['consensusFailure', 4, 200], ['consensusFailure', 2, 200]])('tells of %s with %i active and %i failed rounds', (cause, active, failedRounds) => {
  const world = new EconomyWorld();
  changeParameters(world.state, { insufficientNodesMs: 30 * HOUR_MS });
  passHour(world, 4);
  expect(endOf(world)).toBeUndefined();
  passHour(world, active, failedRounds);
  const told = endOf(world);
  while (!terminationOf(world.state)) passHour(world, active, failedRounds);
  expect(told).toEqual({ state: 'Countdown', cause, at: terminationOf(world.state)!.at });
  world.advance(1);
  expect(endOf(world)).toEqual({ ...told, state: 'Terminated' });
});

it('tells of a notice, and of a countdown that comes before it only while that runs', () => {
  const world = new EconomyWorld();
  const { at } = terminate(world.state, world.block, { cause: 'voluntary', reason: 'agreed' });
  passHour(world, 4, 200);
  expect(endOf(world)).toMatchObject({ state: 'Countdown', cause: 'consensusFailure' });
  passHour(world, 4);
  expect(endOf(world)).toEqual({ state: 'Notice', cause: 'voluntary', at });
});
