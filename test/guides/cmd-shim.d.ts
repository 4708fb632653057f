declare module 'cmd-shim' {
  /** Writes the launchers that npm installs on Windows: `to`, `to.cmd` and `to.ps1`. */
  function cmdShim(from: string, to: string): Promise<void>;
  export = cmdShim;
}
