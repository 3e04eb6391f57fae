// Bundles the console into the directory that the program embeds, or into the one that is named.
import { readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

const outdir = process.argv[2] ?? "../gateway/Administration/Api/Console";
await build({
  entryPoints: ["src/main.tsx", "src/index.html", "src/icon.svg"],
  loader: { ".html": "copy", ".svg": "copy", ".woff2": "file" },
  assetNames: "[name]",
  bundle: true,
  minify: true,
  format: "esm",
  legalComments: "none",
  banner: { js: "// Made from console/ by `npm run build`. The licences are in licenses.txt." },
  outdir,
});

const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
const licenses = Object.keys(dependencies).map((name) => `== ${name}\n\n${readFileSync(`node_modules/${name}/LICENSE`, "utf8")}`);
writeFileSync(`${outdir}/licenses.txt`, licenses.join("\n").replaceAll("\r", ""));
