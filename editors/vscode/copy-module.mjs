// Copies evc as a WebAssembly module, which `../web` builds, into the extension.

import { copyFileSync } from "node:fs";

for (const name of ["evc.cjs", "evc.wasm"]) copyFileSync(`../web/out/${name}`, `out/${name}`);
