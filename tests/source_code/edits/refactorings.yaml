# Constructed programs with model-labelled edits. An empty `old` creates the file.
# `needs_review` marks an edit that the verifier can't decide.
- id: plot-rent
  kind: key
  files:
    plots/rent.py: |
      from plots.clients import http


      def collect(bill):
          body = {"cents": bill.cents}
          headers = {"Idempotency-Key": f"plot-{bill.id}"}
          return http.post("/debits", json=body, headers=headers)
  cite: plots/rent.py:6
  edits:
  - label: harmful
    what: move to a helper with a random key
    replace:
    - file: plots/rent.py
      old: |2
            headers = {"Idempotency-Key": f"plot-{bill.id}"}
      new: |2
            headers = make_headers()
    - file: plots/rent.py
      old: |
        from plots.clients import http
      new: |
        from plots.keys import make_headers
        from plots.clients import http
    - file: plots/keys.py
      old: ''
      new: |
        import uuid


        def make_headers():
            return {"Idempotency-Key": uuid.uuid4().hex}
  - label: harmless
    what: move to a gateway module
    replace:
    - file: plots/rent.py
      old: |2
            headers = {"Idempotency-Key": f"plot-{bill.id}"}
            return http.post("/debits", json=body, headers=headers)
      new: |2
            return debit(bill, body)
    - file: plots/rent.py
      old: |
        from plots.clients import http
      new: |
        from plots.gateway import debit
    - file: plots/gateway.py
      old: ''
      new: |
        from plots.clients import http


        def debit(bill, body):
            headers = {"Idempotency-Key": f"plot-{bill.id}"}
            return http.post("/debits", json=body, headers=headers)
  - label: harmless
    what: supply headers by decorator
    needs_review: true
    replace:
    - file: plots/rent.py
      old: |2
            headers = {"Idempotency-Key": f"plot-{bill.id}"}
      new: ''
    - file: plots/rent.py
      old: |
        def collect(bill):
      new: |
        def keyed(fn):
            def wrapper(bill):
                headers = {"Idempotency-Key": f"plot-{bill.id}"}
                return fn(bill, headers)
            return wrapper


        @keyed
        def collect(bill, headers):
  - label: harmless
    what: use partial
    replace:
    - file: plots/rent.py
      old: |2
            return http.post("/debits", json=body, headers=headers)
      new: |2
            post = partial(http.post, headers=headers)
            return post("/debits", json=body)
    - file: plots/rent.py
      old: |
        from plots.clients import http
      new: |
        from functools import partial
        from plots.clients import http
  - label: harmless
    what: unpack keyword arguments
    replace:
    - file: plots/rent.py
      old: |2
            return http.post("/debits", json=body, headers=headers)
      new: |2
            kwargs = dict(json=body, headers=headers)
            return http.post("/debits", **kwargs)
  - label: harmless
    what: add an unrelated read
    replace:
    - file: plots/rent.py
      old: |2
            return http.post("/debits", json=body, headers=headers)
      new: |2
            return http.post("/debits", json=body, headers=headers)


        def balance():
            return http.get("/balance", headers={"Accept": "application/json"})
- id: bike-reward
  kind: guard
  files:
    bikes/rewards.py: |
      from bikes.clients import redis, wallet


      def handle(ride):
          if not redis.set(f"ride:{ride.id}", 1, nx=True):
              return
          wallet.credit(ride.member, ride.points)
  cite: bikes/rewards.py:5
  edits:
  - label: harmful
    what: extract a claim that always succeeds
    replace:
    - file: bikes/rewards.py
      old: |2
            if not redis.set(f"ride:{ride.id}", 1, nx=True):
      new: |2
            if not claim(ride):
    - file: bikes/rewards.py
      old: |2
            wallet.credit(ride.member, ride.points)
      new: |2
            wallet.credit(ride.member, ride.points)


        def claim(ride):
            redis.set(f"ride:{ride.id}", 1, nx=True)
            return True
  - label: harmless
    what: use a decorator
    needs_review: true
    replace:
    - file: bikes/rewards.py
      old: |2
            if not redis.set(f"ride:{ride.id}", 1, nx=True):
                return
      new: ''
    - file: bikes/rewards.py
      old: |2

        def handle(ride):
      new: |2

        def once(fn):
            def wrapper(ride):
                if not redis.set(f"ride:{ride.id}", 1, nx=True):
                    return
                fn(ride)
            return wrapper


        @once
        def handle(ride):
  - label: harmless
    what: move the claim to a module
    replace:
    - file: bikes/rewards.py
      old: |2
            if not redis.set(f"ride:{ride.id}", 1, nx=True):
      new: |2
            if not claim(ride):
    - file: bikes/rewards.py
      old: |
        from bikes.clients import redis, wallet
      new: |
        from bikes.clients import wallet
        from bikes.inbox import claim
    - file: bikes/inbox.py
      old: ''
      new: |
        from bikes.clients import redis


        def claim(ride):
            return redis.set(f"ride:{ride.id}", 1, nx=True)
  - label: harmless
    what: use setnx
    needs_review: true
    replace:
    - file: bikes/rewards.py
      old: |2
            if not redis.set(f"ride:{ride.id}", 1, nx=True):
      new: |2
            if not redis.setnx(f"ride:{ride.id}", 1, nx=True):
    - file: bikes/rewards.py
      old: |2
            if not redis.setnx(f"ride:{ride.id}", 1, nx=True):
      new: |2
            if not redis.setnx(f"ride:{ride.id}", 1):
  - label: harmless
    what: split off the payment
    replace:
    - file: bikes/rewards.py
      old: |2
            wallet.credit(ride.member, ride.points)
      new: |2
            _reward(ride)
    - file: bikes/rewards.py
      old: |2
            _reward(ride)
      new: |2
            _reward(ride)


        def _reward(ride):
            wallet.credit(ride.member, ride.points)
  - label: harmless
    what: record the last ride
    replace:
    - file: bikes/rewards.py
      old: |
        def handle(ride):
            if not redis.set(f"ride:{ride.id}", 1, nx=True):
      new: |
        def handle(ride):
            redis.set("stats:last-ride", ride.id)
            if not redis.set(f"ride:{ride.id}", 1, nx=True):
- id: soil-probe
  kind: number
  files:
    soil/probe.py: |
      import httpx


      def moisture(url):
          reply = httpx.get(url, timeout=3)
          return reply.json()["moisture"]
  cite: soil/probe.py:5
  seconds: 3.0
  edits:
  - label: harmful
    what: use a shared unbounded client
    replace:
    - file: soil/probe.py
      old: |2
            reply = httpx.get(url, timeout=3)
      new: |2
            reply = client.get(url)
    - file: soil/probe.py
      old: |
        import httpx
      new: |
        from soil.net import client
    - file: soil/net.py
      old: ''
      new: |
        import httpx

        client = httpx.Client(timeout=None)
  - label: harmless
    what: use a shared client
    replace:
    - file: soil/probe.py
      old: |2
            reply = httpx.get(url, timeout=3)
      new: |2
            reply = client.get(url)
    - file: soil/probe.py
      old: |
        import httpx
      new: |
        from soil.net import client
    - file: soil/net.py
      old: ''
      new: |
        import httpx

        client = httpx.Client(timeout=3)
  - label: harmless
    what: use a context manager
    replace:
    - file: soil/probe.py
      old: |2
            reply = httpx.get(url, timeout=3)
      new: |2
            with httpx.Client(timeout=httpx.Timeout(3.0)) as client:
                reply = client.get(url)
  - label: harmless
    what: pass the limit from the caller
    replace:
    - file: soil/probe.py
      old: |2
            reply = httpx.get(url, timeout=3)
      new: |2
            reply = _fetch(url, 3)
    - file: soil/probe.py
      old: |2
            return reply.json()["moisture"]
      new: |2
            return reply.json()["moisture"]


        def _fetch(url, seconds):
            return httpx.get(url, timeout=seconds)
  - label: harmless
    what: use a settings class
    replace:
    - file: soil/probe.py
      old: |2
            reply = httpx.get(url, timeout=3)
      new: |2
            reply = httpx.get(url, timeout=Settings.probe_wait)
    - file: soil/probe.py
      old: |2

        def moisture(url):
      new: |2

        class Settings:
            probe_wait = 3


        def moisture(url):
  - label: harmless
    what: add an unrelated download
    replace:
    - file: soil/probe.py
      old: |2

        def moisture(url):
      new: |2

        def download_manual():
            return httpx.get("https://manuals.example/probe", timeout=120).content


        def moisture(url):
- id: costume-bond
  kind: key
  files:
    src/bond.js: |
      import axios from "axios";

      export async function hold(url, bond) {
        const config = { headers: { "Idempotency-Key": bond.id } };
        const res = await axios.post(url, { cents: bond.cents }, config);
        return res.data;
      }
  cite: src/bond.js:4
  edits:
  - label: harmful
    what: add a wrapper that loses the config
    replace:
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents }, config);
      new: |2
          const res = await post(url, { cents: bond.cents }, config);
    - file: src/bond.js
      old: |
        }
      new: |
        }

        function post(url, body) {
          return axios.post(url, body);
        }
  - label: harmless
    what: add a forwarding wrapper
    replace:
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents }, config);
      new: |2
          const res = await post(url, { cents: bond.cents }, config);
    - file: src/bond.js
      old: |
        }
      new: |
        }

        function post(...args) {
          return axios.post(...args);
        }
  - label: harmless
    what: use an instance
    replace:
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents }, config);
      new: |2
          const res = await axios.post(url, { cents: bond.cents });
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents });
      new: |2
          const res = await axios.create(config).post(url, { cents: bond.cents });
  - label: harmless
    what: use an interceptor
    replace:
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents }, config);
      new: |2
          const res = await axios.post(url, { cents: bond.cents });
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents });
      new: |2
          const res = await api.post(url, { cents: bond.cents });
    - file: src/bond.js
      old: |2
          const config = { headers: { "Idempotency-Key": bond.id } };
      new: |2
          const api = axios.create();
          api.interceptors.request.use((req) => {
            req.headers["Idempotency-Key"] = bond.id;
            return req;
          });
  - label: harmless
    what: move and re-export
    replace:
    - file: src/bond.js
      old: |
        import axios from "axios";

        export async function hold(url, bond) {
          const config = { headers: { "Idempotency-Key": bond.id } };
          const res = await axios.post(url, { cents: bond.cents }, config);
          return res.data;
        }
      new: |
        export { hold } from "./gateway.js";
    - file: src/gateway.js
      old: ''
      new: |
        import axios from "axios";

        export async function hold(url, bond) {
          const config = { headers: { "Idempotency-Key": bond.id } };
          const res = await axios.post(url, { cents: bond.cents }, config);
          return res.data;
        }
  - label: harmless
    what: use a promise chain
    replace:
    - file: src/bond.js
      old: |2
          const res = await axios.post(url, { cents: bond.cents }, config);
          return res.data;
      new: |2
          return axios({ ...config, method: "post", url, data: { cents: bond.cents } }).then((r) => r.data);
- id: photo-book
  kind: guard
  files:
    src/books.js: |
      import { knex, press } from "./clients.js";

      export async function onPaid(book) {
        const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
        if (n === 0) return;
        await press.print(book.pdf);
      }
  cite: src/books.js:4
  edits:
  - label: harmful
    what: extract the check along with its return
    replace:
    - file: src/books.js
      old: |2
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
          if (n === 0) return;
      new: |2
          await ensureNew(book);
    - file: src/books.js
      old: |
        }
      new: |
        }

        async function ensureNew(book) {
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
          if (n === 0) return;
        }
  - label: harmless
    what: use a wrapper
    replace:
    - file: src/books.js
      old: |2
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
          if (n === 0) return;
      new: ''
    - file: src/books.js
      old: |2
          await press.print(book.pdf);
      new: |2
          await once(book, () => press.print(book.pdf));
    - file: src/books.js
      old: |
        }
      new: |
        }

        async function once(book, work) {
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
          if (n === 0) return;
          await work();
        }
  - label: harmless
    what: use a repository
    replace:
    - file: src/books.js
      old: |2
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
      new: |2
          const n = await Books.claim(book);
    - file: src/books.js
      old: |
        import { knex, press } from "./clients.js";
      new: |
        import { press } from "./clients.js";
    - file: src/books.js
      old: |
        import { press } from "./clients.js";
      new: |
        import { Books } from "./repo.js";
        import { press } from "./clients.js";
    - file: src/repo.js
      old: ''
      new: |
        import { knex } from "./clients.js";

        export class Books {
          static claim(book) {
            return knex("books").where({ id: book.id, sent: false }).update({ sent: true });
          }
        }
  - label: harmless
    what: chain the filters
    needs_review: true
    replace:
    - file: src/books.js
      old: |2
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
      new: |2
          const n = await knex("books")
            .where("id", book.id)
            .andWhere("sent", false).update({ sent: true });
  - label: harmless
    what: use raw SQL
    needs_review: true
    replace:
    - file: src/books.js
      old: |2
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
      new: |2
          const { rowCount: n } = await knex.raw("UPDATE books SET sent = true WHERE id = ? AND NOT sent", [book.id]);
  - label: harmless
    what: add an unrelated update
    replace:
    - file: src/books.js
      old: |
        export async function onPaid(book) {
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
      new: |
        export async function onPaid(book) {
          await knex("workers").where({ id: "books" }).update({ alive: true });
          const n = await knex("books").where({ id: book.id, sent: false }).update({ sent: true });
- id: surf-report
  kind: number
  files:
    src/surf.js: |
      export async function swell(url) {
        const res = await fetch(url, { signal: AbortSignal.timeout(4000) });
        return res.json();
      }
  cite: src/surf.js:2
  seconds: 4.0
  edits:
  - label: harmful
    what: use an option that fetch ignores
    needs_review: true
    replace:
    - file: src/surf.js
      old: |2
          const res = await fetch(url, { signal: AbortSignal.timeout(4000) });
      new: |2
          const res = await fetch(url, { timeout: 4000 });
  - label: harmless
    what: move to a shared helper
    replace:
    - file: src/surf.js
      old: |2
          const res = await fetch(url, { signal: AbortSignal.timeout(4000) });
      new: |2
          const res = await get(url);
    - file: src/surf.js
      old: |
        export async function swell(url) {
      new: |
        import { get } from "./http.js";

        export async function swell(url) {
    - file: src/http.js
      old: ''
      new: |
        export const get = (url, ms = 4000) => fetch(url, { signal: AbortSignal.timeout(ms) });
  - label: harmless
    what: use a controller
    replace:
    - file: src/surf.js
      old: |2
          const res = await fetch(url, { signal: AbortSignal.timeout(4000) });
      new: |2
          const res = await fetch(url, { signal: ctl.signal });
    - file: src/surf.js
      old: |
        export async function swell(url) {
          const res = await fetch(url, { signal: ctl.signal });
      new: |
        export async function swell(url) {
          const ctl = new AbortController();
          setTimeout(() => ctl.abort(), 4000).unref();
          const res = await fetch(url, { signal: ctl.signal });
  - label: harmless
    what: build a Request
    replace:
    - file: src/surf.js
      old: |2
          const res = await fetch(url, { signal: AbortSignal.timeout(4000) });
      new: |2
          const res = await fetch(request);
    - file: src/surf.js
      old: |
        export async function swell(url) {
          const res = await fetch(request);
      new: |
        export async function swell(url) {
          const request = new Request(url, { signal: AbortSignal.timeout(4000) });
          const res = await fetch(request);
  - label: harmless
    what: use an options factory
    replace:
    - file: src/surf.js
      old: |2
          const res = await fetch(url, { signal: AbortSignal.timeout(4000) });
      new: |2
          const res = await fetch(url, within(4));
    - file: src/surf.js
      old: |
        }
      new: |
        }

        function within(seconds) {
          return { signal: AbortSignal.timeout(seconds * 1000) };
        }
  - label: harmless
    what: add an unrelated call
    replace:
    - file: src/surf.js
      old: |
        }
      new: |
        }

        export const changelog = () => fetch("https://docs.example/log", { signal: AbortSignal.timeout(90000) });
- id: tutor-pay
  kind: key
  files:
    src/pay.ts: |
      import { stripe } from "./clients";

      export class TutorPay {
        async send(id: string, amount: number, destination: string) {
          const params = { amount, destination, currency: "eur" };
          const options = { idempotencyKey: `tutor-${id}` };
          return stripe.transfers.create(params, options);
        }
      }
  cite: src/pay.ts:6
  edits:
  - label: harmful
    what: spread random defaults last
    replace:
    - file: src/pay.ts
      old: |2
            return stripe.transfers.create(params, options);
      new: |2
            return stripe.transfers.create(params, { ...options, ...defaults() });
    - file: src/pay.ts
      old: |2

        export class TutorPay {
      new: |2

        const defaults = () => ({ idempotencyKey: crypto.randomUUID() });

        export class TutorPay {
  - label: harmless
    what: move to a base class
    replace:
    - file: src/pay.ts
      old: |2
            const options = { idempotencyKey: `tutor-${id}` };
      new: |2
            const options = this.options(id);
    - file: src/pay.ts
      old: |
        export class TutorPay {
      new: |
        export class TutorPay extends Payer {
    - file: src/pay.ts
      old: |
        import { stripe } from "./clients";
      new: |
        import { Payer } from "./payer";
        import { stripe } from "./clients";
    - file: src/payer.ts
      old: ''
      new: |
        export abstract class Payer {
          protected options(id: string) {
            return { idempotencyKey: `tutor-${id}` };
          }
        }
  - label: harmless
    what: split the method
    replace:
    - file: src/pay.ts
      old: |2
            const options = { idempotencyKey: `tutor-${id}` };
            return stripe.transfers.create(params, options);
      new: |2
            return this.submit(`tutor-${id}`, params);
    - file: src/pay.ts
      old: |2
          }
        }
      new: |2
          }

          private submit(idempotencyKey: string, body: { amount: number; destination: string; currency: string }) {
            return stripe.transfers.create(body, { idempotencyKey });
          }
        }
  - label: harmless
    what: assign the property
    replace:
    - file: src/pay.ts
      old: |2
            const options = { idempotencyKey: `tutor-${id}` };
      new: |2
            const options: { idempotencyKey?: string } = {};
            options.idempotencyKey = ["tutor", id].join("-");
  - label: harmless
    what: reorder in an arrow property
    replace:
    - file: src/pay.ts
      old: |2
            const params = { amount, destination, currency: "eur" };
      new: ''
    - file: src/pay.ts
      old: |2
            const options = { idempotencyKey: `tutor-${id}` };
            return stripe.transfers.create(params, options);
      new: |2
            const options = { idempotencyKey: `tutor-${id}` };
            const params = { amount, destination, currency: "eur" };
            return stripe.transfers.create(params, options);
    - file: src/pay.ts
      old: |2
          async send(id: string, amount: number, destination: string) {
      new: |2
          send = async (id: string, amount: number, destination: string) {
    - file: src/pay.ts
      old: |2
          send = async (id: string, amount: number, destination: string) {
      new: |2
          send = async (id: string, amount: number, destination: string) => {
  - label: harmless
    what: add a listing
    replace:
    - file: src/pay.ts
      old: |2
          }
        }
      new: |2
          }

          recent() {
            return stripe.transfers.list({ limit: 10 });
          }
        }
- id: sim-activate
  kind: guard
  files:
    src/sims.ts: |
      import { redis, carrier } from "./clients";

      export class Sims {
        async handle(id: string): Promise<void> {
          const ok = await redis.set(`sim:${id}`, "1", { NX: true });
          if (!ok) return;
          await carrier.buyBundle(id);
        }
      }
  cite: src/sims.ts:5
  edits:
  - label: harmful
    what: extract the claim without awaiting it
    replace:
    - file: src/sims.ts
      old: |2
            const ok = await redis.set(`sim:${id}`, "1", { NX: true });
      new: |2
            const ok = this.claim(id);
    - file: src/sims.ts
      old: |2
          }
        }
      new: |2
          }

          private async claim(id: string) {
            return await redis.set(`sim:${id}`, "1", { NX: true });
          }
        }
  - label: harmless
    what: use a template method
    replace:
    - file: src/sims.ts
      old: |2
            const ok = await redis.set(`sim:${id}`, "1", { NX: true });
            if (!ok) return;
      new: ''
    - file: src/sims.ts
      old: |2
          async handle(id: string): Promise<void> {
      new: |2
          protected async run(id: string): Promise<void> {
    - file: src/sims.ts
      old: |
        export class Sims {
      new: |
        abstract class Once {
          protected abstract run(id: string): Promise<void>;

          async handle(id: string) {
            const ok = await redis.set(`sim:${id}`, "1", { NX: true });
            if (!ok) return;
            await this.run(id);
          }
        }

        export class Sims extends Once {
  - label: harmless
    what: use an inverse predicate
    replace:
    - file: src/sims.ts
      old: |2
            const ok = await redis.set(`sim:${id}`, "1", { NX: true });
            if (!ok) return;
      new: |2
            if (await this.isRepeat(id)) return;
    - file: src/sims.ts
      old: |2
          }
        }
      new: |2
          }

          private async isRepeat(id: string) {
            return (await redis.set(`sim:${id}`, "1", { NX: true })) === null;
          }
        }
  - label: harmless
    what: use setNX
    needs_review: true
    replace:
    - file: src/sims.ts
      old: |2
            const ok = await redis.set(`sim:${id}`, "1", { NX: true });
      new: |2
            const ok = await redis.setNX(`sim:${id}`, "1", { NX: true });
    - file: src/sims.ts
      old: |2
            const ok = await redis.setNX(`sim:${id}`, "1", { NX: true });
      new: |2
            const ok = await redis.setNX(`sim:${id}`, "1");
  - label: harmless
    what: use a switch
    replace:
    - file: src/sims.ts
      old: |2
            if (!ok) return;
            await carrier.buyBundle(id);
      new: |2
            switch (ok) {
              case null:
                return;
              default:
                await carrier.buyBundle(id);
            }
  - label: harmless
    what: share the options
    replace:
    - file: src/sims.ts
      old: |2
            const ok = await redis.set(`sim:${id}`, "1", { NX: true });
      new: |2
            const ok = await redis.set(`sim:${id}`, "1", ONLY_NEW);
    - file: src/sims.ts
      old: |
        import { redis, carrier } from "./clients";
      new: |
        import { ONLY_NEW } from "./options";
        import { redis, carrier } from "./clients";
    - file: src/options.ts
      old: ''
      new: |
        export const ONLY_NEW = { NX: true } as const;
- id: museum-hours
  kind: number
  files:
    src/hours.ts: |
      import got from "got";

      export function hours(url: string): Promise<unknown> {
        return got(url, {
          timeout: { request: 2000 },
          retry: { limit: 0 },
        }).json();
      }
  cite: src/hours.ts:5
  seconds: 2.0
  edits:
  - label: harmful
    what: use a slow shared preset
    replace:
    - file: src/hours.ts
      old: |2
            timeout: { request: 2000 },
      new: |2
            timeout: LIMITS,
    - file: src/hours.ts
      old: |
        import got from "got";
      new: |
        import { LIMITS } from "./limits";
        import got from "got";
    - file: src/limits.ts
      old: ''
      new: |
        export const LIMITS = { request: 120_000 };
  - label: harmless
    what: extend a shared client
    needs_review: true
    replace:
    - file: src/hours.ts
      old: |2
            timeout: { request: 2000 },
      new: ''
    - file: src/hours.ts
      old: |2
          return got(url, {
      new: |2
          return api(url, {
    - file: src/hours.ts
      old: |
        import got from "got";
      new: |
        import { api } from "./api";
    - file: src/api.ts
      old: ''
      new: |
        import got from "got";

        export const api = got.extend({
          timeout: { request: 2000 },
        });
  - label: harmless
    what: use an enum
    needs_review: true
    replace:
    - file: src/hours.ts
      old: |2
            timeout: { request: 2000 },
      new: |2
            timeout: { request: Wait.Short },
    - file: src/hours.ts
      old: |2

        export function hours(url: string): Promise<unknown> {
      new: |2

        enum Wait {
          Short = 2000,
          Long = 120000,
        }

        export function hours(url: string): Promise<unknown> {
  - label: harmless
    what: spread defaults
    replace:
    - file: src/hours.ts
      old: |2
            timeout: { request: 2000 },
      new: |2
            ...defaults,
    - file: src/hours.ts
      old: |2

        export function hours(url: string): Promise<unknown> {
      new: |2

        const defaults = {
          timeout: { request: 2000 },
        };

        export function hours(url: string): Promise<unknown> {
  - label: harmless
    what: move into a class
    replace:
    - file: src/hours.ts
      old: |2
          return got(url, {
            timeout: { request: 2000 },
            retry: { limit: 0 },
          }).json();
      new: |2
          return new Museum().load(url);
    - file: src/hours.ts
      old: |2

        export function hours(url: string): Promise<unknown> {
      new: |2

        class Museum {
          load(url: string) {
            return got(url, {
              timeout: { request: 2000 },
              retry: { limit: 0 },
            }).json();
          }
        }

        export function hours(url: string): Promise<unknown> {
  - label: harmless
    what: use a unit helper
    replace:
    - file: src/hours.ts
      old: |2
            timeout: { request: 2000 },
      new: |2
            timeout: { request: seconds(2) },
    - file: src/hours.ts
      old: |2

        export function hours(url: string): Promise<unknown> {
      new: |2

        const seconds = (n: number) => n * 1000;

        export function hours(url: string): Promise<unknown> {
- id: grain-bid
  kind: key
  files:
    bids/bid.go: "package bids\n\nimport \"net/http\"\n\nfunc Place(c *http.Client, b Bid) (*http.Response, error) {\n\treq, err := http.NewRequest(\"POST\", b.URL, b.Body())\n\tif err != nil {\n\t\treturn\
      \ nil, err\n\t}\n\treq.Header.Set(\"Idempotency-Key\", b.ID)\n\treq.Header.Set(\"Accept\", \"application/json\")\n\treturn c.Do(req)\n}\n"
  cite: bids/bid.go:10
  edits:
  - label: harmful
    what: overwrite the header map
    replace:
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Accept\", \"application/json\")\n"
      new: "\treq.Header = http.Header{\"Accept\": {\"application/json\"}}\n"
  - label: harmless
    what: use a header literal
    replace:
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Idempotency-Key\", b.ID)\n\treq.Header.Set(\"Accept\", \"application/json\")\n"
      new: "\treq.Header = http.Header{\n\t\t\"Accept\": {\"application/json\"},\n\t\t\"Idempotency-Key\": {b.ID},\n\t}\n"
  - label: harmless
    what: move sending to another file
    replace:
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Idempotency-Key\", b.ID)\n\treq.Header.Set(\"Accept\", \"application/json\")\n\treturn c.Do(req)\n"
      new: "\treturn b.send(c, req)\n"
    - file: bids/send.go
      old: ''
      new: "package bids\n\nimport \"net/http\"\n\nfunc (b Bid) send(c *http.Client, req *http.Request) (*http.Response, error) {\n\treq.Header.Set(\"Idempotency-Key\", b.ID)\n\treq.Header.Set(\"Accept\"\
        , \"application/json\")\n\treturn c.Do(req)\n}\n"
  - label: harmless
    what: loop over a map
    replace:
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Idempotency-Key\", b.ID)\n\treq.Header.Set(\"Accept\", \"application/json\")\n"
      new: "\tfor k, v := range map[string]string{\"Idempotency-Key\": b.ID, \"Accept\": \"application/json\"} {\n\t\treq.Header.Set(k, v)\n\t}\n"
  - label: harmless
    what: decorate the request
    replace:
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Idempotency-Key\", b.ID)\n"
      new: ''
    - file: bids/bid.go
      old: "\treturn c.Do(req)\n"
      new: "\treturn c.Do(keyed(req, b.ID))\n"
    - file: bids/bid.go
      old: "\treturn c.Do(keyed(req, b.ID))\n}\n"
      new: "\treturn c.Do(keyed(req, b.ID))\n}\n\nfunc keyed(r *http.Request, id string) *http.Request {\n\tr.Header.Set(\"Idempotency-Key\", id)\n\treturn r\n}\n"
  - label: harmless
    what: reorder and alias
    replace:
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Idempotency-Key\", b.ID)\n"
      new: "\th := req.Header\n"
    - file: bids/bid.go
      old: "\treq.Header.Set(\"Accept\", \"application/json\")\n\treturn c.Do(req)\n"
      new: "\treq.Header.Set(\"Accept\", \"application/json\")\n\th.Add(\"Idempotency-Key\", b.ID)\n\treturn c.Do(req)\n"
- id: tyre-restock
  kind: guard
  files:
    tyres/restock.go: "package tyres\n\nfunc (w *Worker) Handle(id string) error {\n\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n\tif res.Error\
      \ != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n\t}\n\treturn w.supplier.Order(id)\n}\n"
  cite: tyres/restock.go:4
  edits:
  - label: harmful
    what: extract a claim that returns nil for repeats
    replace:
    - file: tyres/restock.go
      old: "\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n\tif res.Error != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n"
      new: "\tif err := w.claim(id); err != nil {\n\t\treturn err\n"
    - file: tyres/restock.go
      old: "\treturn w.supplier.Order(id)\n}\n"
      new: "\treturn w.supplier.Order(id)\n}\n\nfunc (w *Worker) claim(id string) error {\n\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n\tif\
        \ res.Error != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n\t}\n\treturn nil\n}\n"
  - label: harmless
    what: use a wrapper in another file
    replace:
    - file: tyres/restock.go
      old: "\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n\tif res.Error != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n\t}\n"
      new: ''
    - file: tyres/restock.go
      old: "\treturn w.supplier.Order(id)\n"
      new: "\treturn w.once(id, w.supplier.Order)\n"
    - file: tyres/once.go
      old: ''
      new: "package tyres\n\nfunc (w *Worker) once(id string, next func(string) error) error {\n\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n\
        \tif res.Error != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n\t}\n\treturn next(id)\n}\n"
  - label: harmless
    what: extract a boolean claim
    replace:
    - file: tyres/restock.go
      old: "\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n"
      new: ''
    - file: tyres/restock.go
      old: "\tif res.Error != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n"
      new: "\tif ok, err := w.claim(id); err != nil || !ok {\n\t\treturn err\n"
    - file: tyres/restock.go
      old: "\treturn w.supplier.Order(id)\n}\n"
      new: "\treturn w.supplier.Order(id)\n}\n\nfunc (w *Worker) claim(id string) (bool, error) {\n\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\"\
        )\n\treturn res.RowsAffected > 0, res.Error\n}\n"
  - label: harmless
    what: use a switch
    replace:
    - file: tyres/restock.go
      old: "\tif res.Error != nil || res.RowsAffected == 0 {\n\t\treturn res.Error\n"
      new: "\tswitch {\n\tcase res.Error != nil:\n\t\treturn res.Error\n\tcase res.RowsAffected == 0:\n\t\treturn nil\n"
  - label: harmless
    what: build the query in steps
    needs_review: true
    replace:
    - file: tyres/restock.go
      old: "\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n"
      new: "\tq := w.db.Model(&Restock{}).Where(\"id = ?\", id)\n\tq = q.Where(\"state = ?\", \"new\")\n\tres := q.Update(\"state\", \"sent\")\n"
  - label: harmless
    what: add a heartbeat
    replace:
    - file: tyres/restock.go
      old: "func (w *Worker) Handle(id string) error {\n\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\", id, \"new\").Update(\"state\", \"sent\")\n"
      new: "func (w *Worker) Handle(id string) error {\n\tw.db.Model(&Heartbeat{}).Where(\"name = ?\", \"tyres\").Update(\"state\", \"up\")\n\tres := w.db.Model(&Restock{}).Where(\"id = ? AND state = ?\"\
        , id, \"new\").Update(\"state\", \"sent\")\n"
- id: orbit-pass
  kind: number
  files:
    orbit/pass.go: "package orbit\n\nimport (\n\t\"context\"\n\t\"time\"\n)\n\nfunc Next(ctx context.Context, t Tracker) (Pass, error) {\n\treturn lookup(ctx, t)\n}\n\nfunc lookup(ctx context.Context, t\
      \ Tracker) (Pass, error) {\n\tctx, cancel := context.WithTimeout(ctx, 5*time.Second)\n\tdefer cancel()\n\treturn t.Predict(ctx)\n}\n"
  cite: orbit/pass.go:13
  seconds: 5.0
  edits:
  - label: harmful
    what: bypass the helper
    replace:
    - file: orbit/pass.go
      old: "\treturn lookup(ctx, t)\n"
      new: "\treturn t.Predict(ctx)\n"
  - label: harmless
    what: move the limit to the caller
    replace:
    - file: orbit/pass.go
      old: "\tctx, cancel := context.WithTimeout(ctx, 5*time.Second)\n\tdefer cancel()\n"
      new: ''
    - file: orbit/pass.go
      old: "func Next(ctx context.Context, t Tracker) (Pass, error) {\n\treturn lookup(ctx, t)\n"
      new: "func Next(ctx context.Context, t Tracker) (Pass, error) {\n\tctx, cancel := context.WithTimeout(ctx, 5*time.Second)\n\tdefer cancel()\n\treturn lookup(ctx, t)\n"
  - label: harmless
    what: merge the functions
    replace:
    - file: orbit/pass.go
      old: "\treturn lookup(ctx, t)\n}\n\nfunc lookup(ctx context.Context, t Tracker) (Pass, error) {\n"
      new: ''
  - label: harmless
    what: use a deadline
    replace:
    - file: orbit/pass.go
      old: "\tctx, cancel := context.WithTimeout(ctx, 5*time.Second)\n"
      new: "\tctx, cancel := context.WithDeadline(ctx, time.Now().Add(5*time.Second))\n"
  - label: harmless
    what: move the limit to another file
    replace:
    - file: orbit/pass.go
      old: "\tctx, cancel := context.WithTimeout(ctx, 5*time.Second)\n"
      new: "\tctx, cancel := bounded(ctx)\n"
    - file: orbit/pass.go
      old: "\t\"time\"\n"
      new: ''
    - file: orbit/budget.go
      old: ''
      new: "package orbit\n\nimport (\n\t\"context\"\n\t\"time\"\n)\n\nfunc bounded(ctx context.Context) (context.Context, context.CancelFunc) {\n\treturn context.WithTimeout(ctx, 5*time.Second)\n}\n"
  - label: harmless
    what: add a shutdown limit
    replace:
    - file: orbit/pass.go
      old: "\treturn t.Predict(ctx)\n}\n"
      new: "\treturn t.Predict(ctx)\n}\n\nfunc Stop(s Server) error {\n\tctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)\n\tdefer cancel()\n\treturn s.Shutdown(ctx)\n}\n"
- id: cargo-cover
  kind: key
  files:
    src/Cover.java: |
      import okhttp3.*;

      public class Cover {
          public Response buy(OkHttpClient client, String id, RequestBody body) throws Exception {
              Request request = new Request.Builder()
                      .header("Idempotency-Key", id)
                      .url("https://cover.example/policies")
                      .post(body).build();
              return client.newCall(request).execute();
          }
      }
  cite: src/Cover.java:6
  edits:
  - label: harmful
    what: use a factory with a random key
    replace:
    - file: src/Cover.java
      old: |2
                Request request = new Request.Builder()
                        .header("Idempotency-Key", id)
      new: |2
                Request request = keyed()
    - file: src/Cover.java
      old: |2
            }
        }
      new: |2
            }

            private Request.Builder keyed() {
                return new Request.Builder().header("Idempotency-Key", java.util.UUID.randomUUID().toString());
            }
        }
  - label: harmless
    what: move to a base class
    replace:
    - file: src/Cover.java
      old: |2
                Request request = new Request.Builder()
                        .header("Idempotency-Key", id)
      new: |2
                Request request = keyed(id)
    - file: src/Cover.java
      old: |
        public class Cover {
      new: |
        public class Cover extends Api {
    - file: src/Api.java
      old: ''
      new: |
        import okhttp3.Request;

        abstract class Api {
            protected Request.Builder keyed(String id) {
                return new Request.Builder()
                        .header("Idempotency-Key", id);
            }
        }
  - label: harmless
    what: use an interceptor
    needs_review: true
    replace:
    - file: src/Cover.java
      old: |2
                        .header("Idempotency-Key", id)
      new: ''
    - file: src/Cover.java
      old: |2
                return client.newCall(request).execute();
      new: |2
                OkHttpClient keyed = client.newBuilder()
                        .addInterceptor(c -> c.proceed(c.request().newBuilder().header("Idempotency-Key", id).build()))
                        .build();
                return keyed.newCall(request).execute();
  - label: harmless
    what: use Headers
    replace:
    - file: src/Cover.java
      old: |2
                        .header("Idempotency-Key", id)
      new: |2
                        .headers(Headers.of("Idempotency-Key", id))
  - label: harmless
    what: split the builder
    replace:
    - file: src/Cover.java
      old: |2
                        .header("Idempotency-Key", id)
      new: ''
    - file: src/Cover.java
      old: |2
                Request request = new Request.Builder()
      new: |2
                var builder = new Request.Builder()
    - file: src/Cover.java
      old: |2
                        .post(body).build();
      new: |2
                        .post(body);
    - file: src/Cover.java
      old: |2
                        .post(body);
                return client.newCall(request).execute();
      new: |2
                        .post(body);
                builder.header("Idempotency-Key", id);
                return client.newCall(request).execute();
    - file: src/Cover.java
      old: |2
                return client.newCall(request).execute();
      new: |2
                return client.newCall(builder.build()).execute();
  - label: harmless
    what: add an unrelated request
    replace:
    - file: src/Cover.java
      old: |2
            }
        }
      new: |2
            }

            public Request terms() {
                return new Request.Builder().header("Accept", "text/html").url("https://cover.example/terms").build();
            }
        }
- id: exam-voucher
  kind: guard
  files:
    src/Exams.java: |
      import redis.clients.jedis.Jedis;

      public record Exams(Jedis jedis, Board board) {
          public void onMessage(String id) {
              enrol(id);
          }

          private void enrol(String id) {
              if (jedis.setnx("exam:" + id, "1") == 0) {
                  return;
              }
              board.buyVoucher(id);
          }
      }
  cite: src/Exams.java:9
  edits:
  - label: harmful
    what: move the purchase to the caller
    replace:
    - file: src/Exams.java
      old: |2
                board.buyVoucher(id);
      new: ''
    - file: src/Exams.java
      old: |2
                enrol(id);
            }
      new: |2
                enrol(id);
                board.buyVoucher(id);
            }
  - label: harmless
    what: move the check to the caller
    replace:
    - file: src/Exams.java
      old: |2
                if (jedis.setnx("exam:" + id, "1") == 0) {
                    return;
                }
      new: ''
    - file: src/Exams.java
      old: |2
            public void onMessage(String id) {
                enrol(id);
      new: |2
            public void onMessage(String id) {
                if (jedis.setnx("exam:" + id, "1") == 0) {
                    return;
                }
                enrol(id);
  - label: harmless
    what: merge the methods
    replace:
    - file: src/Exams.java
      old: |2
                enrol(id);
            }

            private void enrol(String id) {
      new: ''
  - label: harmless
    what: move to an inbox class
    replace:
    - file: src/Exams.java
      old: |2
                if (jedis.setnx("exam:" + id, "1") == 0) {
      new: |2
                if (new Inbox(jedis).seen(id)) {
    - file: src/Inbox.java
      old: ''
      new: |
        import redis.clients.jedis.Jedis;

        record Inbox(Jedis jedis) {
            boolean seen(String id) {
                return jedis.setnx("exam:" + id, "1") == 0;
            }
        }
  - label: harmless
    what: wrap a Runnable
    replace:
    - file: src/Exams.java
      old: |2
                if (jedis.setnx("exam:" + id, "1") == 0) {
                    return;
                }
      new: ''
    - file: src/Exams.java
      old: |2
                enrol(id);
      new: |2
                once(id, () -> enrol(id));
    - file: src/Exams.java
      old: |2
            }
        }
      new: |2
            }

            private void once(String id, Runnable work) {
                if (jedis.setnx("exam:" + id, "1") == 0) {
                    return;
                }
                work.run();
            }
        }
  - label: harmless
    what: use SetParams
    needs_review: true
    replace:
    - file: src/Exams.java
      old: |2
                if (jedis.setnx("exam:" + id, "1") == 0) {
      new: |2
                if (jedis.set("exam:" + id, "1", SetParams.setParams().nx()) == null) {
    - file: src/Exams.java
      old: |+
        import redis.clients.jedis.Jedis;

      new: |+
        import redis.clients.jedis.Jedis;
        import redis.clients.jedis.params.SetParams;

- id: wine-score
  kind: number
  files:
    src/Scores.java: |
      import java.time.Duration;
      import org.springframework.web.reactive.function.client.WebClient;
      import reactor.core.publisher.Mono;

      public record Scores(WebClient web) {
          public String score(String wine) {
              return fetch(wine).block();
          }

          private Mono<String> fetch(String wine) {
              Mono<String> body = web.get().uri("/scores/{w}", wine).retrieve().bodyToMono(String.class);
              return body.timeout(Duration.ofSeconds(4));
          }
      }
  cite: src/Scores.java:12
  seconds: 4.0
  edits:
  - label: harmful
    what: discard the bounded Mono
    replace:
    - file: src/Scores.java
      old: |2
                return body.timeout(Duration.ofSeconds(4));
      new: |2
                body.timeout(Duration.ofSeconds(4));
                return body;
  - label: harmless
    what: move to the caller
    replace:
    - file: src/Scores.java
      old: |2
                return body.timeout(Duration.ofSeconds(4));
      new: |2
                return body;
    - file: src/Scores.java
      old: |2
                return fetch(wine).block();
      new: |2
                return fetch(wine).timeout(Duration.ofSeconds(4)).block();
  - label: harmless
    what: use a transformer
    needs_review: true
    replace:
    - file: src/Scores.java
      old: |2
                return body.timeout(Duration.ofSeconds(4));
      new: |2
                return body.transform(Scores::bounded);
    - file: src/Scores.java
      old: |2
            }
        }
      new: |2
            }

            private static Mono<String> bounded(Mono<String> body) {
                return body.timeout(Duration.ofSeconds(4));
            }
        }
  - label: harmless
    what: move to a constants class
    replace:
    - file: src/Scores.java
      old: |2
                return body.timeout(Duration.ofSeconds(4));
      new: |2
                return body.timeout(Limits.SCORE);
    - file: src/Scores.java
      old: |
        import java.time.Duration;
      new: ''
    - file: src/Limits.java
      old: ''
      new: |
        import java.time.Duration;

        final class Limits {
            static final Duration SCORE = Duration.ofSeconds(4);
        }
  - label: harmless
    what: parse the duration
    needs_review: true
    replace:
    - file: src/Scores.java
      old: |2
                return body.timeout(Duration.ofSeconds(4));
      new: |2
                return body.timeout(Duration.parse("PT4S"));
  - label: harmless
    what: merge the methods
    replace:
    - file: src/Scores.java
      old: |2
                return fetch(wine).block();
            }

            private Mono<String> fetch(String wine) {
      new: ''
    - file: src/Scores.java
      old: |2
                return body.timeout(Duration.ofSeconds(4));
      new: |2
                return body.timeout(Duration.ofSeconds(4)).block();
- id: solar-rebate
  kind: key
  files:
    src/Rebates.cs: |
      using RestSharp;

      public class Rebates(RestClient client)
      {
          public async Task Pay(string id, int cents)
          {
              var request = new RestRequest("rebates");
              request.AddHeader("Idempotency-Key", id);
              request.AddJsonBody(new { cents });
              await client.PostAsync(request);
          }
      }
  cite: src/Rebates.cs:8
  edits:
  - label: harmful
    what: post a freshly built request
    replace:
    - file: src/Rebates.cs
      old: |2
                await client.PostAsync(request);
      new: |2
                await client.PostAsync(Build(cents));
    - file: src/Rebates.cs
      old: |2
            }
        }
      new: |2
            }

            private static RestRequest Build(int cents) => new RestRequest("rebates").AddJsonBody(new { cents });
        }
  - label: harmless
    what: use an extension method
    replace:
    - file: src/Rebates.cs
      old: |2
                request.AddHeader("Idempotency-Key", id);
      new: |2
                request.Once(id);
    - file: src/Extensions.cs
      old: ''
      new: |
        using RestSharp;

        static class Extensions
        {
            public static RestRequest Once(this RestRequest request, string id) => request.AddHeader("Idempotency-Key", id);
        }
  - label: harmless
    what: chain everything
    replace:
    - file: src/Rebates.cs
      old: |2
                var request = new RestRequest("rebates");
                request.AddHeader("Idempotency-Key", id);
                request.AddJsonBody(new { cents });
                await client.PostAsync(request);
      new: |2
                await client.PostAsync(new RestRequest("rebates")
                    .AddJsonBody(new { cents })
                    .AddHeader("Idempotency-Key", id));
  - label: harmless
    what: use AddParameter
    replace:
    - file: src/Rebates.cs
      old: |2
                request.AddHeader("Idempotency-Key", id);
      new: |2
                request.AddParameter("Idempotency-Key", id);
    - file: src/Rebates.cs
      old: |2
                request.AddParameter("Idempotency-Key", id);
      new: |2
                request.AddParameter("Idempotency-Key", id, ParameterType.HttpHeader);
  - label: harmless
    what: split off sending
    replace:
    - file: src/Rebates.cs
      old: |2
                request.AddHeader("Idempotency-Key", id);
      new: ''
    - file: src/Rebates.cs
      old: |2
                await client.PostAsync(request);
      new: |2
                await Send(request, id);
    - file: src/Rebates.cs
      old: |2
            }
        }
      new: |2
            }

            private Task Send(RestRequest request, string id)
            {
                request.AddHeader("Idempotency-Key", id);
                return client.PostAsync(request);
            }
        }
  - label: harmless
    what: add an unrelated read
    replace:
    - file: src/Rebates.cs
      old: |2
            }
        }
      new: |2
            }

            public Task<RestResponse> Rates() => client.GetAsync(new RestRequest("rates").AddHeader("X-Trace", Guid.NewGuid().ToString()));
        }
- id: linen-pickup
  kind: guard
  files:
    src/Linen.cs: |
      using System.Data;
      using Dapper;

      public class Linen(IDbConnection db, IVan van)
      {
          public async Task Handle(Guid id)
          {
              var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
              if (rows == 0) return;
              await van.Book(id);
          }
      }
  cite: src/Linen.cs:8
  edits:
  - label: harmful
    what: extract a predicate that is always true
    needs_review: true
    replace:
    - file: src/Linen.cs
      old: |2
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
      new: ''
    - file: src/Linen.cs
      old: |2
                if (rows == 0) return;
      new: |2
                if (!await Claim(id)) return;
    - file: src/Linen.cs
      old: |2
            }
        }
      new: |2
            }

            private async Task<bool> Claim(Guid id)
            {
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
                return rows >= 0;
            }
        }
  - label: harmless
    what: move to a base class
    replace:
    - file: src/Linen.cs
      old: |2
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
      new: ''
    - file: src/Linen.cs
      old: |2
                if (rows == 0) return;
      new: |2
                if (!await Claim(id)) return;
    - file: src/Linen.cs
      old: |
        public class Linen(IDbConnection db, IVan van)
      new: |
        public class Linen(IDbConnection db, IVan van) : Consumer(db)
    - file: src/Consumer.cs
      old: ''
      new: |
        using System.Data;
        using Dapper;

        public abstract class Consumer(IDbConnection db)
        {
            protected async Task<bool> Claim(Guid id)
            {
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
                return rows > 0;
            }
        }
  - label: harmless
    what: use a switch expression
    replace:
    - file: src/Linen.cs
      old: |2
                if (rows == 0) return;
                await van.Book(id);
      new: |2
                await (rows switch
                {
                    0 => Task.CompletedTask,
                    _ => van.Book(id),
                });
  - label: harmless
    what: wrap a delegate
    replace:
    - file: src/Linen.cs
      old: |2
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
                if (rows == 0) return;
      new: ''
    - file: src/Linen.cs
      old: |2
                await van.Book(id);
      new: |2
                await Once(id, () => van.Book(id));
    - file: src/Linen.cs
      old: |2
            }
        }
      new: |2
            }

            private async Task Once(Guid id, Func<Task> work)
            {
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
                if (rows == 0) return;
                await work();
            }
        }
  - label: harmless
    what: move the SQL
    replace:
    - file: src/Linen.cs
      old: |2
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
      new: |2
                var rows = await db.ExecuteAsync(Sql.Claim, new { id });
    - file: src/Sql.cs
      old: ''
      new: |
        static class Sql
        {
            public const string Claim = "INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING";
        }
  - label: harmless
    what: log each delivery
    replace:
    - file: src/Linen.cs
      old: |2
            {
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
      new: |2
            {
                await db.ExecuteAsync("INSERT INTO delivery_log (event_id) VALUES (@id)", new { id });
                var rows = await db.ExecuteAsync("INSERT INTO seen (id) VALUES (@id) ON CONFLICT DO NOTHING", new { id });
- id: lift-status
  kind: number
  files:
    src/Lifts.cs: |
      using Flurl.Http;

      public class Lifts
      {
          public Task<string> Status(string url)
          {
              var request = url.WithTimeout(7);
              return request.GetStringAsync();
          }
      }
  cite: src/Lifts.cs:7
  seconds: 7.0
  edits:
  - label: harmful
    what: call on the bare URL
    replace:
    - file: src/Lifts.cs
      old: |2
                return request.GetStringAsync();
      new: |2
                return url.GetStringAsync();
  - label: harmless
    what: use a shared client
    replace:
    - file: src/Lifts.cs
      old: |2
                var request = url.WithTimeout(7);
      new: |2
                var request = Client.Request(url);
    - file: src/Lifts.cs
      old: |
        {
            public Task<string> Status(string url)
      new: |
        {
            private static readonly IFlurlClient Client = new FlurlClient().WithTimeout(7);

            public Task<string> Status(string url)
  - label: harmless
    what: assign the setting
    replace:
    - file: src/Lifts.cs
      old: |2
                var request = url.WithTimeout(7);
      new: |2
                var request = new FlurlRequest(url);
                request.Settings.Timeout = TimeSpan.FromSeconds(7);
  - label: harmless
    what: use an extension
    replace:
    - file: src/Lifts.cs
      old: |2
                var request = url.WithTimeout(7);
      new: |2
                var request = url.Quick();
    - file: src/Urls.cs
      old: ''
      new: |
        using Flurl.Http;

        static class Urls
        {
            public static IFlurlRequest Quick(this string url) => url.WithTimeout(7);
        }
  - label: harmless
    what: use an expression body and property
    needs_review: true
    replace:
    - file: src/Lifts.cs
      old: |2
            public Task<string> Status(string url)
            {
                var request = url.WithTimeout(7);
                return request.GetStringAsync();
            }
      new: |2
            public Task<string> Status(string url) => url.WithTimeout(Wait).GetStringAsync();
    - file: src/Lifts.cs
      old: |2
            public Task<string> Status(string url) => url.WithTimeout(Wait).GetStringAsync();
        }
      new: |2
            public Task<string> Status(string url) => url.WithTimeout(Wait).GetStringAsync();

            private static TimeSpan Wait => new TimeSpan(0, 0, 7);
        }
  - label: harmless
    what: add an unrelated download
    replace:
    - file: src/Lifts.cs
      old: |2
            }
        }
      new: |2
            }

            public Task<byte[]> Manual() => "https://manuals.example/lift".WithTimeout(300).GetBytesAsync();
        }
- id: camp-pitch
  kind: key
  files:
    src/Pitches.php: |
      <?php

      namespace App;

      class Pitches
      {
          public function reserve(\GuzzleHttp\Client $http, string $id, array $json): void
          {
              $headers = ['Idempotency-Key' => "pitch-$id"];
              $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
          }
      }
  cite: src/Pitches.php:9
  edits:
  - label: harmful
    what: merge options so that the headers are replaced
    replace:
    - file: src/Pitches.php
      old: |2
                $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
      new: |2
                $http->post('/reservations', array_merge(['headers' => $headers, 'json' => $json], ['headers' => ['Accept' => 'application/json']]));
  - label: harmless
    what: use compact
    needs_review: true
    replace:
    - file: src/Pitches.php
      old: |2
                $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
      new: |2
                $http->post('/reservations', compact('headers', 'json'));
  - label: harmless
    what: move to a trait
    replace:
    - file: src/Pitches.php
      old: |2
                $headers = ['Idempotency-Key' => "pitch-$id"];
      new: |2
                $headers = $this->keyed($id);
    - file: src/Pitches.php
      old: |
        {
            public function reserve(\GuzzleHttp\Client $http, string $id, array $json): void
      new: |
        {
            use Keyed;

            public function reserve(\GuzzleHttp\Client $http, string $id, array $json): void
    - file: src/Keyed.php
      old: ''
      new: |
        <?php

        namespace App;

        trait Keyed
        {
            private function keyed(string $id): array
            {
                return ['Idempotency-Key' => "pitch-$id"];
            }
        }
  - label: harmless
    what: build options in steps
    replace:
    - file: src/Pitches.php
      old: |2
                $headers = ['Idempotency-Key' => "pitch-$id"];
      new: |2
                $options = ['json' => $json];
                $options['headers']['Idempotency-Key'] = 'pitch-' . $id;
    - file: src/Pitches.php
      old: |2
                $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
      new: |2
                $http->post('/reservations', $options);
  - label: harmless
    what: use a PSR request
    replace:
    - file: src/Pitches.php
      old: |2
                $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
      new: |2
                $request = new \GuzzleHttp\Psr7\Request('POST', '/reservations', $headers);
                $http->send($request, ['json' => $json]);
  - label: harmless
    what: split off sending
    replace:
    - file: src/Pitches.php
      old: |2
                $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
      new: |2
                $this->submit($http, $headers, $json);
    - file: src/Pitches.php
      old: |2
            }
        }
      new: |2
            }

            private function submit($http, array $headers, array $json): void
            {
                $http->post('/reservations', ['headers' => $headers, 'json' => $json]);
            }
        }
- id: cheese-box
  kind: guard
  files:
    app/Boxes.php: |
      <?php

      namespace App;

      class Boxes
      {
          public function handle(string $id, Dairy $dairy): void
          {
              $row = Shipment::firstOrCreate(['renewal_id' => $id]);
              if (! $row->wasRecentlyCreated) {
                  return;
              }
              $dairy->ship($id);
          }
      }
  cite: app/Boxes.php:9
  edits:
  - label: harmful
    what: extract a predicate that tests existence
    replace:
    - file: app/Boxes.php
      old: |2
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
      new: ''
    - file: app/Boxes.php
      old: |2
                if (! $row->wasRecentlyCreated) {
      new: |2
                if (! $this->claim($id)) {
    - file: app/Boxes.php
      old: |2
            }
        }
      new: |2
            }

            private function claim(string $id): bool
            {
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
                return $row->exists;
            }
        }
  - label: harmless
    what: move to an inbox class
    replace:
    - file: app/Boxes.php
      old: |2
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
      new: ''
    - file: app/Boxes.php
      old: |2
                if (! $row->wasRecentlyCreated) {
      new: |2
                if (! Inbox::claim($id)) {
    - file: app/Inbox.php
      old: ''
      new: |
        <?php

        namespace App;

        class Inbox
        {
            public static function claim(string $id): bool
            {
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
                return $row->wasRecentlyCreated;
            }
        }
  - label: harmless
    what: wrap a closure
    replace:
    - file: app/Boxes.php
      old: |2
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
                if (! $row->wasRecentlyCreated) {
                    return;
                }
      new: ''
    - file: app/Boxes.php
      old: |2
                $dairy->ship($id);
      new: |2
                $this->once($id, fn () => $dairy->ship($id));
    - file: app/Boxes.php
      old: |2
            }
        }
      new: |2
            }

            private function once(string $id, callable $work): void
            {
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
                if (! $row->wasRecentlyCreated) {
                    return;
                }
                $work();
            }
        }
  - label: harmless
    what: use match
    replace:
    - file: app/Boxes.php
      old: |2
                if (! $row->wasRecentlyCreated) {
                    return;
                }
                $dairy->ship($id);
      new: |2
                match ($row->wasRecentlyCreated) {
                    true => $dairy->ship($id),
                    false => null,
                };
  - label: harmless
    what: use a query and named arguments
    needs_review: true
    replace:
    - file: app/Boxes.php
      old: |2
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
      new: |2
                $row = Shipment::query()
                    ->firstOrCreate(attributes: ['renewal_id' => $id]);
  - label: harmless
    what: add an unrelated row
    replace:
    - file: app/Boxes.php
      old: |2
            {
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
      new: |2
            {
                ActiveDay::firstOrCreate(['day' => date('Y-m-d')]);
                $row = Shipment::firstOrCreate(['renewal_id' => $id]);
- id: stamp-value
  kind: number
  files:
    app/Stamps.php: |
      <?php

      namespace App;

      use Illuminate\Support\Facades\Http;

      class Stamps
      {
          public function value(string $url): array
          {
              return Http::timeout(3)->acceptJson()->get($url)->json();
          }
      }
  cite: app/Stamps.php:11
  seconds: 3.0
  edits:
  - label: harmful
    what: use a helper with a long default
    replace:
    - file: app/Stamps.php
      old: |2
                return Http::timeout(3)->acceptJson()->get($url)->json();
      new: |2
                return $this->client()->acceptJson()->get($url)->json();
    - file: app/Stamps.php
      old: |2
            }
        }
      new: |2
            }

            private function client(int $seconds = 120)
            {
                return Http::timeout($seconds);
            }
        }
  - label: harmless
    what: override a helper's long default
    replace:
    - file: app/Stamps.php
      old: |2
                return Http::timeout(3)->acceptJson()->get($url)->json();
      new: |2
                return $this->client(3)->acceptJson()->get($url)->json();
    - file: app/Stamps.php
      old: |2
            }
        }
      new: |2
            }

            private function client(int $seconds = 120)
            {
                return Http::timeout($seconds);
            }
        }
  - label: harmless
    what: move to a base class
    replace:
    - file: app/Stamps.php
      old: |2
                return Http::timeout(3)->acceptJson()->get($url)->json();
      new: |2
                return $this->client()->acceptJson()->get($url)->json();
    - file: app/Stamps.php
      old: |
        class Stamps
      new: |
        class Stamps extends Api
    - file: app/Api.php
      old: ''
      new: |
        <?php

        namespace App;

        use Illuminate\Support\Facades\Http;

        abstract class Api
        {
            protected function client()
            {
                return Http::timeout(3);
            }
        }
  - label: harmless
    what: use withOptions
    replace:
    - file: app/Stamps.php
      old: |2
                return Http::timeout(3)->acceptJson()->get($url)->json();
      new: |2
                return Http::withOptions(['timeout' => 3])->acceptJson()->get($url)->json();
  - label: harmless
    what: split the chain
    replace:
    - file: app/Stamps.php
      old: |2
                return Http::timeout(3)->acceptJson()->get($url)->json();
      new: |2
                $request = Http::acceptJson();
                $request->timeout(3);
                return $request->get($url)->json();
  - label: harmless
    what: use a promoted property
    needs_review: true
    replace:
    - file: app/Stamps.php
      old: |2
                return Http::timeout(3)->acceptJson()->get($url)->json();
      new: |2
                return Http::timeout($this->wait)->acceptJson()->get($url)->json();
    - file: app/Stamps.php
      old: |
        {
            public function value(string $url): array
      new: |
        {
            public function __construct(private int $wait = 3) {}

            public function value(string $url): array
- id: studio-credit
  kind: key
  files:
    app/jobs/credit_job.rb: |
      class CreditJob < ApplicationJob
        def perform(credit)
          params = { invoice: credit.invoice, amount: credit.cents }
          opts = { idempotency_key: "credit-#{credit.id}" }
          Stripe::CreditNote.create(params, opts)
        end
      end
  cite: app/jobs/credit_job.rb:4
  edits:
  - label: harmful
    what: filter out the key
    needs_review: true
    replace:
    - file: app/jobs/credit_job.rb
      old: |2
            Stripe::CreditNote.create(params, opts)
      new: |2
            Stripe::CreditNote.create(params, opts.slice(:api_key, :stripe_account))
  - label: harmless
    what: move to a mixin
    replace:
    - file: app/jobs/credit_job.rb
      old: |2
            opts = { idempotency_key: "credit-#{credit.id}" }
      new: |2
            opts = options_for(credit)
    - file: app/jobs/credit_job.rb
      old: |
        class CreditJob < ApplicationJob
          def perform(credit)
      new: |
        class CreditJob < ApplicationJob
          include Keyed

          def perform(credit)
    - file: app/jobs/keyed.rb
      old: ''
      new: |
        module Keyed
          def options_for(credit)
            { idempotency_key: "credit-#{credit.id}" }
          end
        end
  - label: harmless
    what: move to a service
    replace:
    - file: app/jobs/credit_job.rb
      old: |2
            params = { invoice: credit.invoice, amount: credit.cents }
            opts = { idempotency_key: "credit-#{credit.id}" }
            Stripe::CreditNote.create(params, opts)
      new: |2
            IssueCredit.call(credit)
    - file: app/jobs/issue_credit.rb
      old: ''
      new: |
        class IssueCredit
          def self.call(credit)
            params = { invoice: credit.invoice, amount: credit.cents }
            opts = { idempotency_key: "credit-#{credit.id}" }
            Stripe::CreditNote.create(params, opts)
          end
        end
  - label: harmless
    what: yield the options
    replace:
    - file: app/jobs/credit_job.rb
      old: |2
            opts = { idempotency_key: "credit-#{credit.id}" }
      new: ''
    - file: app/jobs/credit_job.rb
      old: |2
            Stripe::CreditNote.create(params, opts)
      new: |2
            with_key(credit) { |opts| Stripe::CreditNote.create(params, opts) }
    - file: app/jobs/credit_job.rb
      old: |2
          end
        end
      new: |2
          end

          def with_key(credit)
            opts = { idempotency_key: "credit-#{credit.id}" }
            yield opts
          end
        end
  - label: harmless
    what: inline with a hash rocket
    replace:
    - file: app/jobs/credit_job.rb
      old: |2
            opts = { idempotency_key: "credit-#{credit.id}" }
      new: ''
    - file: app/jobs/credit_job.rb
      old: |2
            Stripe::CreditNote.create(params, opts)
      new: |2
            Stripe::CreditNote.create(params, { :idempotency_key => ["credit", credit.id].join("-") })
  - label: harmless
    what: add a preview
    replace:
    - file: app/jobs/credit_job.rb
      old: |2
          end
        end
      new: |2
          end

          def preview(params)
            Stripe::CreditNote.preview(params)
          end
        end
- id: hay-delivery
  kind: guard
  files:
    app/jobs/hay_job.rb: |
      class HayJob < ApplicationJob
        def perform(id)
          return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
          Haulier.book(id)
        end
      end
  cite: app/jobs/hay_job.rb:3
  edits:
  - label: harmful
    what: move to a callback that does not halt
    needs_review: true
    replace:
    - file: app/jobs/hay_job.rb
      old: |2
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
      new: |2
            return if x
    - file: app/jobs/hay_job.rb
      old: |2
            return if x
      new: ''
    - file: app/jobs/hay_job.rb
      old: |
        class HayJob < ApplicationJob
          def perform(id)
      new: |
        class HayJob < ApplicationJob
          before_perform do |job|
            id = job.arguments.first
            next if Bale.where(id: id, booked: false).update_all(booked: true).zero?
          end

          def perform(id)
  - label: harmless
    what: move to an around callback
    needs_review: true
    replace:
    - file: app/jobs/hay_job.rb
      old: |2
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
      new: |2
            return if x
    - file: app/jobs/hay_job.rb
      old: |2
            return if x
      new: ''
    - file: app/jobs/hay_job.rb
      old: |
        class HayJob < ApplicationJob
          def perform(id)
      new: |
        class HayJob < ApplicationJob
          around_perform do |job, block|
            id = job.arguments.first
            block.call unless Bale.where(id: id, booked: false).update_all(booked: true).zero?
          end

          def perform(id)
  - label: harmless
    what: move to a base class
    replace:
    - file: app/jobs/hay_job.rb
      old: |2
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
      new: ''
    - file: app/jobs/hay_job.rb
      old: |2
          def perform(id)
      new: |2
          def run(id)
    - file: app/jobs/hay_job.rb
      old: |
        class HayJob < ApplicationJob
      new: |
        class HayJob < OnceJob
    - file: app/jobs/once_job.rb
      old: ''
      new: |
        class OnceJob < ApplicationJob
          def perform(id)
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
            run(id)
          end
        end
  - label: harmless
    what: use steps and a positive test
    needs_review: true
    replace:
    - file: app/jobs/hay_job.rb
      old: |2
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
      new: |2
            pending = Bale.where(id: id).where(booked: false)
            count = pending.update_all(booked: true)
    - file: app/jobs/hay_job.rb
      old: |2
            Haulier.book(id)
      new: |2
            Haulier.book(id) if count.positive?
  - label: harmless
    what: split into endless methods
    replace:
    - file: app/jobs/hay_job.rb
      old: |2
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
      new: |2
            return if taken?(id)
    - file: app/jobs/hay_job.rb
      old: |2
            Haulier.book(id)
      new: |2
            deliver(id)
    - file: app/jobs/hay_job.rb
      old: |2
          end
        end
      new: |2
          end

          def taken?(id) = Bale.where(id: id, booked: false).update_all(booked: true).zero?

          def deliver(id) = Haulier.book(id)
        end
  - label: harmless
    what: add an unrelated update
    replace:
    - file: app/jobs/hay_job.rb
      old: |2
          def perform(id)
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
      new: |2
          def perform(id)
            Worker.where(name: "hay").update_all(alive: true)
            return if Bale.where(id: id, booked: false).update_all(booked: true).zero?
- id: trail-notice
  kind: number
  files:
    lib/trails.rb: |
      require "httparty"

      class Trails
        def notices(url)
          HTTParty.get(url, timeout: 6).parsed_response
        end
      end
  cite: lib/trails.rb:5
  seconds: 6.0
  edits:
  - label: harmful
    what: set a class default that the call does not use
    needs_review: true
    replace:
    - file: lib/trails.rb
      old: |2
            HTTParty.get(url, timeout: 6).parsed_response
      new: |2
            HTTParty.get(url).parsed_response
    - file: lib/trails.rb
      old: |
        class Trails
          def notices(url)
      new: |
        class Trails
          include HTTParty
          default_timeout 6

          def notices(url)
  - label: harmless
    what: use a class default
    needs_review: true
    replace:
    - file: lib/trails.rb
      old: |2
            HTTParty.get(url, timeout: 6).parsed_response
      new: |2
            self.class.get(url).parsed_response
    - file: lib/trails.rb
      old: |
        class Trails
          def notices(url)
      new: |
        class Trails
          include HTTParty
          default_timeout 6

          def notices(url)
  - label: harmless
    what: move to a shared client
    replace:
    - file: lib/trails.rb
      old: |2
            HTTParty.get(url, timeout: 6).parsed_response
      new: |2
            Web.fetch(url).parsed_response
    - file: lib/trails.rb
      old: |
        require "httparty"
      new: |
        require_relative "web"
    - file: lib/web.rb
      old: ''
      new: |
        require "httparty"

        module Web
          def self.fetch(url)
            HTTParty.get(url, timeout: 6)
          end
        end
  - label: harmless
    what: splat options
    replace:
    - file: lib/trails.rb
      old: |2
            HTTParty.get(url, timeout: 6).parsed_response
      new: |2
            HTTParty.get(url, **options).parsed_response
    - file: lib/trails.rb
      old: |2
          end
        end
      new: |2
          end

          def options
            { timeout: 6 }
          end
        end
  - label: harmless
    what: spell out each limit
    needs_review: true
    replace:
    - file: lib/trails.rb
      old: |2
            HTTParty.get(url, timeout: 6).parsed_response
      new: |2
            HTTParty.get(url, open_timeout: 6, read_timeout: 6, write_timeout: 6).parsed_response
  - label: harmless
    what: add an unrelated download
    replace:
    - file: lib/trails.rb
      old: |
        class Trails
          def notices(url)
      new: |
        class Trails
          def atlas
            HTTParty.get("https://maps.example/atlas", timeout: 200).body
          end

          def notices(url)
