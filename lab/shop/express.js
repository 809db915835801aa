// `express.js NAME LIBRARY PORT`: Express with a library of metrics, as its README sets it up. One of twenty requests fails.
const fs = require("fs");
const [name, library, port] = process.argv.slice(2);
const app = require("express")();
app.use(require(library)(library === "express-prom-bundle" ? { includeMethod: true, includePath: true } : {}));

const log = (what, since) => fs.appendFileSync("events.log", `${Date.now() / 1000} ${name} ${what} ${(Date.now() - since) / 1000}\n`);
let requests = 0;

app.get("/health", (request, response) => response.send("ok"));
app.get(`/${name}`, (request, response) => {
  const began = Date.now();
  const fails = ++requests % 20 === 0;
  setTimeout(() => {
    response.sendStatus(fails ? 503 : 200);
    log("done", began);
    if (fails) log("failed", began);
  }, 80);
});
app.listen(Number(port), "127.0.0.1");
