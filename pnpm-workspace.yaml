# `pnpm start` installs with npm. Otherwise pnpm would first install other versions than those of package-lock.json.
verifyDepsBeforeRun: false
