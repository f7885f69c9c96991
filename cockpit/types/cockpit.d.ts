// What the page uses of Cockpit's base1/cockpit.js.

interface CockpitFailure {
  problem: string | null; // null: the program ran, and did not exit with 0
  exit_status?: number | null;
  exit_signal?: number | null;
  message: string;
}

interface CockpitProcess extends PromiseLike<string> {
  stream(hear: (text: string) => void): CockpitProcess;
  close(problem: string): void;
}

declare const cockpit: {
  readonly hidden: boolean;
  readonly location: { path: string[] };
  readonly manifests: Record<string, object | undefined>; // the installed pages
  jump(path: string): void;
  spawn(argv: string[], options: { superuser: 'require'; err: 'message' }): CockpitProcess;
  addEventListener(type: 'visibilitychange' | 'locationchanged', listener: () => void): void;
  removeEventListener(type: 'visibilitychange', listener: () => void): void;
};
