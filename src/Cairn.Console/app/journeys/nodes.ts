import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

export const program =
  process.env['CAIRN_EXECUTABLE'] ?? resolve(import.meta.dirname, '../../../../artifacts/bin/Cairn.Server/release/cairn');

export const user = 'cairn-journeys';
export const password = 'a secret of journeys';

/** A port that is free, and whose second next, where nodes listen for each other, is free too. */
export async function freePort(): Promise<number> {
  const isFree = (port: number) =>
    new Promise<boolean>(done => {
      const probe = createServer()
        .once('error', () => done(false))
        .listen(port, '127.0.0.1', () => probe.close(() => done(true)));
    });
  for (let tries = 0; tries < 200; tries++) {
    const port = 21_000 + 4 * Math.floor(Math.random() * 2_500);
    if ((await isFree(port)) && (await isFree(port + 1)) && (await isFree(port + 2))) return port;
  }

  throw new Error('No free port was found.');
}

/** A real node: `cairn server` on folders of its own. */
export class Node {
  private process: ChildProcess | null = null;
  private isKilled = false;
  private started: [string, Record<string, string>] | null = null;
  log = '';

  constructor(
    readonly port: number,
    readonly drives: string[],
  ) {}

  get name(): string {
    return `127.0.0.1:${this.port}`;
  }

  get console(): string {
    return `http://127.0.0.1:${this.port + 1}`;
  }

  start(home: string, settings: Record<string, string> = {}): void {
    [this.started, this.isKilled] = [[home, settings], false];
    const child = spawn(
      program,
      [
        'server',
        '--address',
        `127.0.0.1:${this.port}`,
        '--console-address',
        `127.0.0.1:${this.port + 1}`,
        '--leave-seconds',
        '0',
        ...this.drives,
      ],
      {
        cwd: home,
        env: {
          ...process.env,
          CAIRN_EXECUTABLE: undefined,
          CAIRN_TABLES: 'off',
          CAIRN_ROOT_USER: user,
          CAIRN_ROOT_PASSWORD: password,
          CAIRN_CLUSTER_SECRET: 'a secret of journeys',
          CAIRN_CREDENTIALS_FILE: join(home, '.cairn-credentials'),
          DOTNET_gcServer: '0',
          ...settings,
        },
      },
    );
    child.stderr.on('data', (text: Buffer) => {
      this.log += text.toString();
    });
    child.stdout.on('data', (text: Buffer) => {
      this.log += text.toString();
    });
    // As a supervisor does for a node that was asked to restart.
    child.once('exit', code => code === 75 && !this.isKilled && this.start(home, settings));
    this.process = child;
  }

  /** After {@link kill}, as it was started before. */
  startAgain(): Promise<void> {
    this.start(...this.started!);
    return this.ready();
  }

  async ready(): Promise<void> {
    for (let tries = 0; tries < 600; tries++) {
      if (this.process!.exitCode !== null) throw new Error(`The node ended:\n${this.log.slice(-4000)}`);
      const answer = await fetch(`http://127.0.0.1:${this.port}/health/ready`).catch(() => null);
      if (answer?.ok) return;
      await new Promise(then => setTimeout(then, 200));
    }

    throw new Error(`The node did not become ready:\n${this.log.slice(-4000)}`);
  }

  async kill(): Promise<void> {
    this.isKilled = true;
    const child = this.process;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise(then => child.once('exit', then));
    child.kill('SIGKILL');
    await ended;
  }
}

/** Nodes on 127.0.0.1 that are gone, with all they stored, when the journey ends. */
export class Store {
  private constructor(
    readonly folder: string,
    readonly nodes: Node[],
  ) {}

  static async start(count: number, drives: number, settings?: (node: number) => Record<string, string>): Promise<Store> {
    if (!existsSync(program)) throw new Error(`${program} is missing; build Cairn.Server, or name the program in CAIRN_EXECUTABLE`);
    const folder = mkdtempSync(join(tmpdir(), 'cairn-journey-'));
    const ports: number[] = [];
    while (ports.length < count) {
      const port = await freePort();
      if (!ports.includes(port)) ports.push(port);
    }

    const places = ports.map((port, i) =>
      Array.from({ length: drives }, (_, d) => {
        const place = join(folder, `node${i + 1}`, `drive${d + 1}`);
        mkdirSync(place, { recursive: true });
        return count === 1 ? place : `http://127.0.0.1:${port}${place}`;
      }),
    );
    const store = new Store(
      folder,
      ports.map(port => new Node(port, places.flat())),
    );
    try {
      store.nodes.forEach((node, i) => node.start(join(folder, `node${i + 1}`), settings?.(i)));
      await Promise.all(store.nodes.map(node => node.ready()));
    } catch (e) {
      await store.end();
      throw e;
    }

    return store;
  }

  async end(): Promise<void> {
    await Promise.all(this.nodes.map(node => node.kill()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
