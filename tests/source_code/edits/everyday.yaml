# Constructed programs with model-labelled edits. An empty `old` creates the file.
# `needs_review` marks an edit that the verifier can't decide.
- id: kiln-deposit
  kind: key
  files:
    studio/tasks.py: |
      import requests
      from celery import shared_task

      from studio.settings import PAY_URL


      @shared_task(bind=True, autoretry_for=(requests.ConnectionError,), max_retries=2)
      def take_deposit(self, firing_id, cents):
          headers = {"Idempotency-Key": f"firing-{firing_id}"}
          reply = requests.post(PAY_URL, json={"cents": cents}, headers=headers, timeout=80)
          return reply.json()
  cite: studio/tasks.py:9
  edits:
  - label: harmful
    what: add the retry count
    replace:
    - file: studio/tasks.py
      old: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}"}
      new: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}-{self.request.retries}"}
  - label: harmful
    what: stop passing the headers
    replace:
    - file: studio/tasks.py
      old: |2
            reply = requests.post(PAY_URL, json={"cents": cents}, headers=headers, timeout=80)
      new: |2
            reply = requests.post(PAY_URL, json={"cents": cents}, timeout=80)
  - label: harmful
    what: overwrite the headers
    replace:
    - file: studio/tasks.py
      old: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}"}
            reply = requests.post(PAY_URL, json={"cents": cents}, headers=headers, timeout=80)
      new: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}"}
            headers = {"Accept": "application/json"}
            reply = requests.post(PAY_URL, json={"cents": cents}, headers=headers, timeout=80)
  - label: harmless
    what: add a header
    replace:
    - file: studio/tasks.py
      old: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}"}
            reply = requests.post(PAY_URL, json={"cents": cents}, headers=headers, timeout=80)
      new: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}"}
            headers["Accept"] = "application/json"
            reply = requests.post(PAY_URL, json={"cents": cents}, headers=headers, timeout=80)
  - label: harmless
    what: use format
    replace:
    - file: studio/tasks.py
      old: |2
            headers = {"Idempotency-Key": f"firing-{firing_id}"}
      new: |2
            headers = {"Idempotency-Key": "firing-{}".format(firing_id)}
  - label: harmless
    what: add type hints
    replace:
    - file: studio/tasks.py
      old: |
        def take_deposit(self, firing_id, cents):
      new: |
        def take_deposit(self, firing_id: int, cents: int) -> dict:
- id: seed-dispatch
  kind: guard
  files:
    seeds/consumer.py: |
      from seeds.clients import courier
      from seeds.models import Dispatch


      def on_order(event):
          row, created = Dispatch.objects.get_or_create(order_id=event["id"])
          if not created:
              return
          row.tracking = courier.ship(event["address"])
          row.save()
  cite: seeds/consumer.py:6
  edits:
  - label: harmful
    what: test the row instead of the flag
    replace:
    - file: seeds/consumer.py
      old: |2
            if not created:
      new: |2
            if not row:
  - label: harmful
    what: put the time in the lookup
    replace:
    - file: seeds/consumer.py
      old: |2
            row, created = Dispatch.objects.get_or_create(order_id=event["id"])
      new: |2
            row, created = Dispatch.objects.get_or_create(order_id=event["id"], seen_at=timezone.now())
    - file: seeds/consumer.py
      old: |
        from seeds.clients import courier
      new: |
        from django.utils import timezone
        from seeds.clients import courier
  - label: harmful
    what: only warn
    replace:
    - file: seeds/consumer.py
      old: |2
                return
      new: |2
                logging.warning("repeat order")
    - file: seeds/consumer.py
      old: |
        from seeds.clients import courier
      new: |
        import logging
        from seeds.clients import courier
  - label: harmless
    what: rename the flag
    replace:
    - file: seeds/consumer.py
      old: |2
            row, created = Dispatch.objects.get_or_create(order_id=event["id"])
            if not created:
      new: |2
            row, is_new = Dispatch.objects.get_or_create(order_id=event["id"])
            if not is_new:
  - label: harmless
    what: record the time in defaults
    replace:
    - file: seeds/consumer.py
      old: |2
            row, created = Dispatch.objects.get_or_create(order_id=event["id"])
      new: |2
            row, created = Dispatch.objects.get_or_create(order_id=event["id"], defaults={"seen_at": timezone.now()})
    - file: seeds/consumer.py
      old: |
        from seeds.clients import courier
      new: |
        from django.utils import timezone
        from seeds.clients import courier
  - label: harmless
    what: save one field
    needs_review: true
    replace:
    - file: seeds/consumer.py
      old: |2
            row.save()
      new: |2
            row.save(update_fields=["tracking"])
- id: tide-table
  kind: number
  files:
    coast/tides.py: |
      import requests

      from coast.settings import TIDES_URL

      WAIT_SECONDS = 4


      def tides(port):
          reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS)
          reply.raise_for_status()
          return reply.json()
  cite: coast/tides.py:9
  seconds: 4.0
  edits:
  - label: harmful
    what: raise the constant
    replace:
    - file: coast/tides.py
      old: |
        WAIT_SECONDS = 4
      new: |
        WAIT_SECONDS = 120
  - label: harmful
    what: limit only connecting
    replace:
    - file: coast/tides.py
      old: |2
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS)
      new: |2
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=(WAIT_SECONDS, None))
  - label: harmful
    what: pass milliseconds
    replace:
    - file: coast/tides.py
      old: |2
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS)
      new: |2
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS * 1000)
  - label: harmless
    what: rename the constant
    replace:
    - file: coast/tides.py
      old: |
        WAIT_SECONDS = 4


        def tides(port):
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS)
      new: |
        TIDES_TIMEOUT = 4


        def tides(port):
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=TIDES_TIMEOUT)
  - label: harmless
    what: add a parameter
    replace:
    - file: coast/tides.py
      old: |2
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS)
      new: |2
            reply = requests.get(TIDES_URL, params={"port": port, "hours": 72}, timeout=WAIT_SECONDS)
  - label: harmless
    what: wrap the call
    replace:
    - file: coast/tides.py
      old: |2
            reply = requests.get(TIDES_URL, params={"port": port}, timeout=WAIT_SECONDS)
      new: |2
            reply = requests.get(
                TIDES_URL,
                params={"port": port},
                timeout=WAIT_SECONDS,
            )
- id: busker-tip
  kind: key
  files:
    src/tips.js: |
      import pRetry from "p-retry";
      import { stripe } from "./clients.js";

      export function sendTip(tip) {
        return pRetry(async () => {
          const params = { amount: tip.cents, currency: "gbp", destination: tip.account };
          return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}` });
        }, { retries: 2 });
      }
  cite: src/tips.js:7
  edits:
  - label: harmful
    what: timestamp the key
    replace:
    - file: src/tips.js
      old: |2
            return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}` });
      new: |2
            return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}-${Date.now()}` });
  - label: harmful
    what: drop the options
    replace:
    - file: src/tips.js
      old: |2
            return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}` });
      new: |2
            return stripe.transfers.create(params);
  - label: harmful
    what: use a UUID per call
    replace:
    - file: src/tips.js
      old: |2
            return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}` });
      new: |2
            return stripe.transfers.create(params, { idempotencyKey: crypto.randomUUID() });
  - label: harmless
    what: use a shorthand property
    replace:
    - file: src/tips.js
      old: |2
            return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}` });
      new: |2
            return stripe.transfers.create(params, { idempotencyKey });
    - file: src/tips.js
      old: |2
          return pRetry(async () => {
            const params = { amount: tip.cents, currency: "gbp", destination: tip.account };
      new: |2
          return pRetry(async () => {
            const idempotencyKey = `tip-${tip.id}`;
            const params = { amount: tip.cents, currency: "gbp", destination: tip.account };
  - label: harmless
    what: rename the payload
    replace:
    - file: src/tips.js
      old: |2
            const params = { amount: tip.cents, currency: "gbp", destination: tip.account };
            return stripe.transfers.create(params, { idempotencyKey: `tip-${tip.id}` });
      new: |2
            const transfer = { amount: tip.cents, currency: "gbp", destination: tip.account };
            return stripe.transfers.create(transfer, { idempotencyKey: `tip-${tip.id}` });
  - label: harmless
    what: log failed attempts
    replace:
    - file: src/tips.js
      old: |2
          }, { retries: 2 });
      new: |2
          }, { retries: 2, onFailedAttempt: console.warn });
- id: locker-sms
  kind: guard
  files:
    src/locker.js: |
      const { redis, twilio } = require("./clients");

      exports.onParcel = async (event) => {
        const fresh = await redis.set(`parcel:${event.id}`, "1", "EX", 604800, "NX");
        if (!fresh) return;
        await twilio.messages.create({ to: event.phone, from: "Lockers", body: event.code });
      };
  cite: src/locker.js:4
  edits:
  - label: harmful
    what: drop NX
    replace:
    - file: src/locker.js
      old: |2
          const fresh = await redis.set(`parcel:${event.id}`, "1", "EX", 604800, "NX");
      new: |2
          const fresh = await redis.set(`parcel:${event.id}`, "1", "EX", 604800);
  - label: harmful
    what: lose the await
    replace:
    - file: src/locker.js
      old: |2
          const fresh = await redis.set(`parcel:${event.id}`, "1", "EX", 604800, "NX");
      new: |2
          const fresh = redis.set(`parcel:${event.id}`, "1", "EX", 604800, "NX");
  - label: harmful
    what: clean up the marker after sending
    replace:
    - file: src/locker.js
      old: |2
          await twilio.messages.create({ to: event.phone, from: "Lockers", body: event.code });
        };
      new: |2
          await twilio.messages.create({ to: event.phone, from: "Lockers", body: event.code });
          await redis.del(`parcel:${event.id}`);
        };
  - label: harmless
    what: compare with OK
    replace:
    - file: src/locker.js
      old: |2
          if (!fresh) return;
      new: |2
          if (fresh !== "OK") return;
  - label: harmless
    what: name the lifetime
    replace:
    - file: src/locker.js
      old: |2
          const fresh = await redis.set(`parcel:${event.id}`, "1", "EX", 604800, "NX");
      new: |2
          const fresh = await redis.set(`parcel:${event.id}`, "1", "EX", WEEK, "NX");
    - file: src/locker.js
      old: |2

        exports.onParcel = async (event) => {
      new: |2

        const WEEK = 7 * 24 * 3600;

        exports.onParcel = async (event) => {
  - label: harmless
    what: log duplicates
    replace:
    - file: src/locker.js
      old: |2
          if (!fresh) return;
      new: |2
          if (!fresh) {
            console.info("duplicate", event.id);
            return;
          }
- id: pollen-count
  kind: number
  files:
    src/pollen.js: |
      const axios = require("axios");

      const api = axios.create({
        baseURL: process.env.POLLEN_URL,
        timeout: 3000,
      });

      exports.pollen = async (city) => {
        const res = await api.get("/counts", { params: { city } });
        return res.data;
      };
  cite: src/pollen.js:5
  seconds: 3.0
  edits:
  - label: harmful
    what: disable the timeout
    replace:
    - file: src/pollen.js
      old: |2
          timeout: 3000,
      new: |2
          timeout: 0,
  - label: harmful
    what: override per call
    replace:
    - file: src/pollen.js
      old: |2
          const res = await api.get("/counts", { params: { city } });
      new: |2
          const res = await api.get("/counts", { params: { city }, timeout: 120000 });
  - label: harmful
    what: use bare axios
    replace:
    - file: src/pollen.js
      old: |2
          const res = await api.get("/counts", { params: { city } });
      new: |2
          const res = await axios.get(process.env.POLLEN_URL + api.get( "/counts", { params: { city } });
    - file: src/pollen.js
      old: |2
          const res = await axios.get(process.env.POLLEN_URL + api.get( "/counts", { params: { city } });
      new: |2
          const res = await axios.get(process.env.POLLEN_URL + "/counts", { params: { city } });
  - label: harmless
    what: write as a product
    replace:
    - file: src/pollen.js
      old: |2
          timeout: 3000,
      new: |2
          timeout: 3 * 1000,
  - label: harmless
    what: rename the client
    replace:
    - file: src/pollen.js
      old: |
        const api = axios.create({
          baseURL: process.env.POLLEN_URL,
          timeout: 3000,
        });

        exports.pollen = async (city) => {
          const res = await api.get("/counts", { params: { city } });
      new: |
        const pollenClient = axios.create({
          baseURL: process.env.POLLEN_URL,
          timeout: 3000,
        });

        exports.pollen = async (city) => {
          const res = await pollenClient.get("/counts", { params: { city } });
  - label: harmless
    what: limit redirects
    replace:
    - file: src/pollen.js
      old: |2
          baseURL: process.env.POLLEN_URL,
          timeout: 3000,
      new: |2
          baseURL: process.env.POLLEN_URL,
          maxRedirects: 2,
          timeout: 3000,
- id: mural-print
  kind: key
  files:
    src/prints.ts: |
      import { SendMessageCommand } from "@aws-sdk/client-sqs";
      import { sqs, queueUrl } from "./aws";

      // The job runner retries this on failure.
      export async function queuePrint(orderId: string, art: string) {
        await sqs.send(new SendMessageCommand({
          QueueUrl: queueUrl,
          MessageGroupId: "murals",
          MessageDeduplicationId: orderId,
          MessageBody: JSON.stringify({ art, sentAt: Date.now() }),
        }));
      }
  cite: src/prints.ts:9
  edits:
  - label: harmful
    what: use nanoid
    replace:
    - file: src/prints.ts
      old: |2
            MessageDeduplicationId: orderId,
      new: |2
            MessageDeduplicationId: nanoid(),
    - file: src/prints.ts
      old: |
        import { SendMessageCommand } from "@aws-sdk/client-sqs";
      new: |
        import { nanoid } from "nanoid";
        import { SendMessageCommand } from "@aws-sdk/client-sqs";
  - label: harmful
    what: rely on the timestamped content
    replace:
    - file: src/prints.ts
      old: |2
            MessageDeduplicationId: orderId,
      new: ''
  - label: harmful
    what: suffix the ID beforehand
    replace:
    - file: src/prints.ts
      old: |
        export async function queuePrint(orderId: string, art: string) {
          await sqs.send(new SendMessageCommand({
      new: |
        export async function queuePrint(orderId: string, art: string) {
          orderId += `-${Date.now()}`;
          await sqs.send(new SendMessageCommand({
  - label: harmless
    what: name the command
    replace:
    - file: src/prints.ts
      old: |2
          await sqs.send(new SendMessageCommand({
      new: |2
          const command = new SendMessageCommand({
    - file: src/prints.ts
      old: |2
          }));
      new: |2
          });
          await sqs.send(command);
  - label: harmless
    what: rename the parameter
    replace:
    - file: src/prints.ts
      old: |
        export async function queuePrint(orderId: string, art: string) {
          await sqs.send(new SendMessageCommand({
            QueueUrl: queueUrl,
            MessageGroupId: "murals",
            MessageDeduplicationId: orderId,
      new: |
        export async function queuePrint(printId: string, art: string) {
          await sqs.send(new SendMessageCommand({
            QueueUrl: queueUrl,
            MessageGroupId: "murals",
            MessageDeduplicationId: printId,
  - label: harmless
    what: use an ISO time in the body
    replace:
    - file: src/prints.ts
      old: |2
            MessageBody: JSON.stringify({ art, sentAt: Date.now() }),
      new: |2
            MessageBody: JSON.stringify({ art, sentAt: new Date().toISOString() }),
- id: raffle-prize
  kind: guard
  files:
    src/prize.ts: |
      import { prisma, bank } from "./clients";

      export async function onWin(id: string, iban: string): Promise<void> {
        const result = await prisma.prize.updateMany({
          where: { id, status: "PENDING" },
          data: { status: "CLAIMED" },
        });
        if (result.count === 0) return;
        await bank.pay(iban, 5000);
      }
  cite: src/prize.ts:5
  edits:
  - label: harmful
    what: drop the status filter
    replace:
    - file: src/prize.ts
      old: |2
            where: { id, status: "PENDING" },
      new: |2
            where: { id },
  - label: harmful
    what: test the result object
    replace:
    - file: src/prize.ts
      old: |2
          if (result.count === 0) return;
      new: |2
          if (!result) return;
  - label: harmful
    what: also accept claimed prizes
    needs_review: true
    replace:
    - file: src/prize.ts
      old: |2
            where: { id, status: "PENDING" },
      new: |2
            where: { id, status: { in: ["PENDING", "CLAIMED"] } },
  - label: harmless
    what: destructure
    replace:
    - file: src/prize.ts
      old: |2
          const result = await prisma.prize.updateMany({
      new: |2
          const { count } = await prisma.prize.updateMany({
    - file: src/prize.ts
      old: |2
          if (result.count === 0) return;
      new: |2
          if (count === 0) return;
  - label: harmless
    what: record the time
    needs_review: true
    replace:
    - file: src/prize.ts
      old: |2
            data: { status: "CLAIMED" },
      new: |2
            data: { status: "CLAIMED", claimedAt: new Date() },
  - label: harmless
    what: invert the condition
    replace:
    - file: src/prize.ts
      old: |2
          if (result.count === 0) return;
          await bank.pay(iban, 5000);
      new: |2
          if (result.count > 0) {
            await bank.pay(iban, 5000);
          }
- id: piste-status
  kind: number
  files:
    src/pistes.ts: |
      export async function pistes(base: string, resort: string): Promise<unknown> {
        const controller = new AbortController();
        const timer = setTimeout(() => controller.abort(), 5000);
        try {
          const res = await fetch(`${base}/pistes/${resort}`, { signal: controller.signal });
          return await res.json();
        } finally {
          clearTimeout(timer);
        }
      }
  cite: src/pistes.ts:3
  seconds: 5.0
  edits:
  - label: harmful
    what: lose the signal
    replace:
    - file: src/pistes.ts
      old: |2
            const res = await fetch(`${base}/pistes/${resort}`, { signal: controller.signal });
      new: |2
            const res = await fetch(`${base}/pistes/${resort}`, { cache: "no-store" });
  - label: harmful
    what: warn instead of aborting
    replace:
    - file: src/pistes.ts
      old: |2
          const timer = setTimeout(() => controller.abort(), 5000);
      new: |2
          const timer = setTimeout(() => console.warn("slow resort"), 5000);
  - label: harmful
    what: wait five minutes
    replace:
    - file: src/pistes.ts
      old: |2
          const timer = setTimeout(() => controller.abort(), 5000);
      new: |2
          const timer = setTimeout(() => controller.abort(), 5 * 60_000);
  - label: harmless
    what: rename the controller
    replace:
    - file: src/pistes.ts
      old: |2
          const controller = new AbortController();
          const timer = setTimeout(() => controller.abort(), 5000);
          try {
            const res = await fetch(`${base}/pistes/${resort}`, { signal: controller.signal });
      new: |2
          const aborter = new AbortController();
          const timer = setTimeout(() => aborter.abort(), 5000);
          try {
            const res = await fetch(`${base}/pistes/${resort}`, { signal: aborter.signal });
  - label: harmless
    what: name the limit
    replace:
    - file: src/pistes.ts
      old: |2
          const timer = setTimeout(() => controller.abort(), 5000);
      new: |2
          const timer = setTimeout(() => controller.abort(), LIMIT_MS);
    - file: src/pistes.ts
      old: |
        export async function pistes(base: string, resort: string): Promise<unknown> {
      new: |
        const LIMIT_MS = 5_000;

        export async function pistes(base: string, resort: string): Promise<unknown> {
  - label: harmless
    what: check the status
    replace:
    - file: src/pistes.ts
      old: |2
            const res = await fetch(`${base}/pistes/${resort}`, { signal: controller.signal });
            return await res.json();
      new: |2
            const res = await fetch(`${base}/pistes/${resort}`, { signal: controller.signal });
            if (!res.ok) throw new Error(res.statusText);
            return await res.json();
- id: canoe-refund
  kind: key
  files:
    hire/refund.go: "package hire\n\nimport (\n\t\"github.com/stripe/stripe-go/v76\"\n\t\"github.com/stripe/stripe-go/v76/refund\"\n)\n\n// Refund is retried by the worker.\nfunc Refund(h Hire) error {\n\
      \tparams := &stripe.RefundParams{Charge: stripe.String(h.Charge), Amount: stripe.Int64(h.Deposit)}\n\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n\t_, err := refund.New(params)\n\treturn err\n}\n"
  cite: hire/refund.go:11
  edits:
  - label: harmful
    what: generate the key
    replace:
    - file: hire/refund.go
      old: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n"
      new: "\tparams.SetIdempotencyKey(stripe.NewIdempotencyKey())\n"
  - label: harmful
    what: set the key after the call
    replace:
    - file: hire/refund.go
      old: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n"
      new: ''
    - file: hire/refund.go
      old: "\t_, err := refund.New(params)\n\treturn err\n"
      new: "\t_, err := refund.New(params)\n\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n\treturn err\n"
  - label: harmful
    what: use metadata
    replace:
    - file: hire/refund.go
      old: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n"
      new: "\tparams.AddMetadata(\"ref\", \"canoe-\" + h.ID)\n"
  - label: harmless
    what: assign the field
    replace:
    - file: hire/refund.go
      old: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n"
      new: "\tparams.IdempotencyKey = stripe.String(\"canoe-\" + h.ID)\n"
  - label: harmless
    what: add metadata
    replace:
    - file: hire/refund.go
      old: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n\t_, err := refund.New(params)\n"
      new: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n\tparams.AddMetadata(\"hire\", h.ID)\n\t_, err := refund.New(params)\n"
  - label: harmless
    what: extract a key method
    replace:
    - file: hire/refund.go
      old: "\tparams.SetIdempotencyKey(\"canoe-\" + h.ID)\n"
      new: "\tparams.SetIdempotencyKey(h.refundKey())\n"
    - file: hire/refund.go
      old: "\treturn err\n}\n"
      new: "\treturn err\n}\n\nfunc (h Hire) refundKey() string {\n\treturn \"canoe-\" + h.ID\n}\n"
- id: meter-topup
  kind: guard
  files:
    meter/topup.go: "package meter\n\nimport \"context\"\n\nfunc (w *Worker) Handle(ctx context.Context, e Event) error {\n\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT\
      \ (id) DO NOTHING\", e.ID)\n\tif err != nil {\n\t\treturn err\n\t}\n\tif tag.RowsAffected() == 0 {\n\t\treturn nil\n\t}\n\treturn w.grid.Credit(ctx, e.Meter, e.Units)\n}\n"
  cite: meter/topup.go:6
  edits:
  - label: harmful
    what: upsert
    replace:
    - file: meter/topup.go
      old: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
      new: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET seen_at = now()\", e.ID)\n"
  - label: harmful
    what: ignore the row count
    replace:
    - file: meter/topup.go
      old: "\tif tag.RowsAffected() == 0 {\n\t\treturn nil\n\t}\n"
      new: ''
    - file: meter/topup.go
      old: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
      new: "\t_, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
  - label: harmful
    what: check only in dry runs
    replace:
    - file: meter/topup.go
      old: "\tif tag.RowsAffected() == 0 {\n"
      new: "\tif tag.RowsAffected() == 0 && w.dryRun {\n"
  - label: harmless
    what: name the SQL
    replace:
    - file: meter/topup.go
      old: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
      new: "\ttag, err := w.pool.Exec(ctx, claimSQL, e.ID)\n"
    - file: meter/topup.go
      old: |2

        func (w *Worker) Handle(ctx context.Context, e Event) error {
      new: |2

        const claimSQL = "INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO NOTHING"

        func (w *Worker) Handle(ctx context.Context, e Event) error {
  - label: harmless
    what: store the meter
    needs_review: true
    replace:
    - file: meter/topup.go
      old: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id) VALUES ($1) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
      new: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id, meter) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
    - file: meter/topup.go
      old: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id, meter) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING\", e.ID)\n"
      new: "\ttag, err := w.pool.Exec(ctx, \"INSERT INTO topups (id, meter) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING\", e.ID, e.Meter)\n"
  - label: harmless
    what: bind the count
    replace:
    - file: meter/topup.go
      old: "\tif tag.RowsAffected() == 0 {\n"
      new: "\tif n := tag.RowsAffected(); n == 0 {\n"
- id: silo-level
  kind: number
  files:
    silo/level.go: "package silo\n\nimport (\n\t\"context\"\n\t\"time\"\n)\n\nfunc (s *Service) Level(parent context.Context, id string) (*Reading, error) {\n\tctx, cancel := context.WithTimeout(parent,\
      \ 2*time.Second)\n\tdefer cancel()\n\treturn s.sensors.Read(ctx, &ReadRequest{Id: id})\n}\n"
  cite: silo/level.go:9
  seconds: 2.0
  edits:
  - label: harmful
    what: use minutes
    replace:
    - file: silo/level.go
      old: "\tctx, cancel := context.WithTimeout(parent, 2*time.Second)\n"
      new: "\tctx, cancel := context.WithTimeout(parent, 2*time.Minute)\n"
  - label: harmful
    what: only cancel
    replace:
    - file: silo/level.go
      old: "\tctx, cancel := context.WithTimeout(parent, 2*time.Second)\n"
      new: "\tctx, cancel := context.WithCancel(parent)\n"
    - file: silo/level.go
      old: "\t\"time\"\n"
      new: ''
  - label: harmful
    what: detach the context
    replace:
    - file: silo/level.go
      old: "\treturn s.sensors.Read(ctx, &ReadRequest{Id: id})\n"
      new: "\treturn s.sensors.Read(context.WithoutCancel(ctx), &ReadRequest{Id: id})\n"
  - label: harmless
    what: use milliseconds
    replace:
    - file: silo/level.go
      old: "\tctx, cancel := context.WithTimeout(parent, 2*time.Second)\n"
      new: "\tctx, cancel := context.WithTimeout(parent, 2000*time.Millisecond)\n"
  - label: harmless
    what: name the budget
    replace:
    - file: silo/level.go
      old: "\tctx, cancel := context.WithTimeout(parent, 2*time.Second)\n"
      new: "\tctx, cancel := context.WithTimeout(parent, budget)\n"
    - file: silo/level.go
      old: |2

        func (s *Service) Level(parent context.Context, id string) (*Reading, error) {
      new: |2

        const budget = 2 * time.Second

        func (s *Service) Level(parent context.Context, id string) (*Reading, error) {
  - label: harmless
    what: build the request first
    replace:
    - file: silo/level.go
      old: "\treturn s.sensors.Read(ctx, &ReadRequest{Id: id})\n"
      new: "\treturn s.sensors.Read(ctx, req)\n"
    - file: silo/level.go
      old: "func (s *Service) Level(parent context.Context, id string) (*Reading, error) {\n\tctx, cancel := context.WithTimeout(parent, 2*time.Second)\n"
      new: "func (s *Service) Level(parent context.Context, id string) (*Reading, error) {\n\treq := &ReadRequest{Id: id}\n\tctx, cancel := context.WithTimeout(parent, 2*time.Second)\n"
- id: choir-dues
  kind: key
  files:
    src/Dues.java: |
      import com.stripe.model.Charge;
      import com.stripe.net.RequestOptions;
      import org.springframework.retry.annotation.Retryable;

      public class Dues {
          @Retryable
          public Charge collect(Bill bill) throws Exception {
              RequestOptions options = RequestOptions.builder()
                      .setIdempotencyKey("dues-" + bill.id())
                      .build();
              return Charge.create(bill.params(), options);
          }
      }
  cite: src/Dues.java:9
  edits:
  - label: harmful
    what: use the short overload
    replace:
    - file: src/Dues.java
      old: |2
                return Charge.create(bill.params(), options);
      new: |2
                return Charge.create(bill.params());
  - label: harmful
    what: use a UUID
    replace:
    - file: src/Dues.java
      old: |2
                        .setIdempotencyKey("dues-" + bill.id())
      new: |2
                        .setIdempotencyKey("dues-" + UUID.randomUUID())
    - file: src/Dues.java
      old: |
        import com.stripe.model.Charge;
      new: |
        import java.util.UUID;
        import com.stripe.model.Charge;
  - label: harmful
    what: replace with an account
    replace:
    - file: src/Dues.java
      old: |2
                        .setIdempotencyKey("dues-" + bill.id())
      new: |2
                        .setStripeAccount(bill.account())
  - label: harmless
    what: use var
    replace:
    - file: src/Dues.java
      old: |2
                RequestOptions options = RequestOptions.builder()
      new: |2
                var options = RequestOptions.builder()
  - label: harmless
    what: format the key
    replace:
    - file: src/Dues.java
      old: |2
                        .setIdempotencyKey("dues-" + bill.id())
      new: |2
                        .setIdempotencyKey(String.format("dues-%s", bill.id()))
  - label: harmless
    what: extract the options
    replace:
    - file: src/Dues.java
      old: |2
                RequestOptions options = RequestOptions.builder()
                        .setIdempotencyKey("dues-" + bill.id())
                        .build();
      new: |2
                RequestOptions options = optionsFor(bill);
    - file: src/Dues.java
      old: |2
            }
        }
      new: |2
            }

            private RequestOptions optionsFor(Bill bill) {
                return RequestOptions.builder()
                        .setIdempotencyKey("dues-" + bill.id())
                        .build();
            }
        }
- id: permit-post
  kind: guard
  files:
    src/Permits.java: |
      import java.time.Duration;
      import org.springframework.amqp.rabbit.annotation.RabbitListener;
      import org.springframework.data.redis.core.StringRedisTemplate;

      public record Permits(StringRedisTemplate redis, PostClient post) {
          @RabbitListener(queues = "permits")
          public void onPermit(Permit permit) {
              Boolean first = redis.opsForValue().setIfAbsent("permit:" + permit.id(), "1", Duration.ofDays(7));
              if (Boolean.TRUE.equals(first)) {
                  post.send(permit.address());
              }
          }
      }
  cite: src/Permits.java:8
  edits:
  - label: harmful
    what: check only for null
    needs_review: true
    replace:
    - file: src/Permits.java
      old: |2
                if (Boolean.TRUE.equals(first)) {
      new: |2
                if (first != null) {
  - label: harmful
    what: add the clock
    replace:
    - file: src/Permits.java
      old: |2
                Boolean first = redis.opsForValue().setIfAbsent("permit:" + permit.id(), "1", Duration.ofDays(7));
      new: |2
                Boolean first = redis.opsForValue().setIfAbsent("permit:" + permit.id() + System.nanoTime(), "1", Duration.ofDays(7));
  - label: harmful
    what: let urgent permits through
    replace:
    - file: src/Permits.java
      old: |2
                if (Boolean.TRUE.equals(first)) {
      new: |2
                if (Boolean.TRUE.equals(first) || permit.urgent()) {
  - label: harmless
    what: return early
    replace:
    - file: src/Permits.java
      old: |2
                if (Boolean.TRUE.equals(first)) {
                    post.send(permit.address());
                }
      new: |2
                if (!Boolean.TRUE.equals(first)) {
                    return;
                }
                post.send(permit.address());
  - label: harmless
    what: keep markers longer
    needs_review: true
    replace:
    - file: src/Permits.java
      old: |2
                Boolean first = redis.opsForValue().setIfAbsent("permit:" + permit.id(), "1", Duration.ofDays(7));
      new: |2
                Boolean first = redis.opsForValue().setIfAbsent("permit:" + permit.id(), "1", Duration.ofDays(14));
  - label: harmless
    what: name the marker
    replace:
    - file: src/Permits.java
      old: |2
                Boolean first = redis.opsForValue().setIfAbsent("permit:" + permit.id(), "1", Duration.ofDays(7));
      new: |2
                Boolean first = redis.opsForValue().setIfAbsent(marker, "1", Duration.ofDays(7));
    - file: src/Permits.java
      old: |2
            public void onPermit(Permit permit) {
                Boolean first = redis.opsForValue().setIfAbsent(marker, "1", Duration.ofDays(7));
      new: |2
            public void onPermit(Permit permit) {
                String marker = "permit:" + permit.id();
                Boolean first = redis.opsForValue().setIfAbsent(marker, "1", Duration.ofDays(7));
- id: tram-times
  kind: number
  files:
    src/Trams.java: |
      import java.net.URI;
      import java.net.http.*;
      import java.time.Duration;

      public class Trams {
          private final HttpClient client = HttpClient.newHttpClient();

          public String next(URI stop) throws Exception {
              HttpRequest request = HttpRequest.newBuilder(stop)
                      .timeout(Duration.ofSeconds(3))
                      .build();
              return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
          }
      }
  cite: src/Trams.java:10
  seconds: 3.0
  edits:
  - label: harmful
    what: swap for a connect timeout
    replace:
    - file: src/Trams.java
      old: |2
                        .timeout(Duration.ofSeconds(3))
      new: ''
    - file: src/Trams.java
      old: |2
            private final HttpClient client = HttpClient.newHttpClient();
      new: |2
            private final HttpClient client = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(3)).build();
  - label: harmful
    what: use minutes
    replace:
    - file: src/Trams.java
      old: |2
                        .timeout(Duration.ofSeconds(3))
      new: |2
                        .timeout(Duration.ofMinutes(3))
  - label: harmful
    what: use a long constant
    replace:
    - file: src/Trams.java
      old: |2
                        .timeout(Duration.ofSeconds(3))
      new: |2
                        .timeout(LIMIT)
    - file: src/Trams.java
      old: |
        public class Trams {
            private final HttpClient client = HttpClient.newHttpClient();
      new: |
        public class Trams {
            private static final Duration LIMIT = Duration.ofSeconds(90);
            private final HttpClient client = HttpClient.newHttpClient();
  - label: harmless
    what: use milliseconds
    replace:
    - file: src/Trams.java
      old: |2
                        .timeout(Duration.ofSeconds(3))
      new: |2
                        .timeout(Duration.ofMillis(3000))
  - label: harmless
    what: add a header
    replace:
    - file: src/Trams.java
      old: |2
                        .timeout(Duration.ofSeconds(3))
                        .build();
      new: |2
                        .timeout(Duration.ofSeconds(3))
                        .header("Accept", "text/plain")
                        .build();
  - label: harmless
    what: use a constant
    replace:
    - file: src/Trams.java
      old: |2
                        .timeout(Duration.ofSeconds(3))
      new: |2
                        .timeout(LIMIT)
    - file: src/Trams.java
      old: |
        public class Trams {
            private final HttpClient client = HttpClient.newHttpClient();
      new: |
        public class Trams {
            private static final Duration LIMIT = Duration.ofSeconds(3);
            private final HttpClient client = HttpClient.newHttpClient();
- id: sauna-pass
  kind: key
  files:
    src/Passes.cs: |
      using Polly;
      using Stripe;

      public class Passes(ChargeService charges, IAsyncPolicy retry)
      {
          public async Task Sell(ChargeCreateOptions sale)
          {
              var options = new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() };
              await retry.ExecuteAsync(() => charges.CreateAsync(sale, options));
          }
      }
  cite: src/Passes.cs:8
  edits:
  - label: harmful
    what: inline into the retried lambda
    replace:
    - file: src/Passes.cs
      old: |2
                var options = new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() };
      new: |2
                var options = x;
    - file: src/Passes.cs
      old: |2
                var options = x;
      new: ''
    - file: src/Passes.cs
      old: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, options));
      new: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() }));
  - label: harmful
    what: omit the options
    replace:
    - file: src/Passes.cs
      old: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, options));
      new: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale));
  - label: harmful
    what: make the options a local function
    replace:
    - file: src/Passes.cs
      old: |2
                var options = new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() };
      new: |2
                RequestOptions Options() => new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() };
    - file: src/Passes.cs
      old: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, options));
      new: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, Options()));
  - label: harmless
    what: use target-typed new
    replace:
    - file: src/Passes.cs
      old: |2
                var options = new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() };
      new: |2
                RequestOptions options = new() { IdempotencyKey = Guid.NewGuid().ToString() };
  - label: harmless
    what: name the argument
    replace:
    - file: src/Passes.cs
      old: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, options));
      new: |2
                await retry.ExecuteAsync(() => charges.CreateAsync(sale, requestOptions: options));
  - label: harmless
    what: name the key
    replace:
    - file: src/Passes.cs
      old: |2
                var options = new RequestOptions { IdempotencyKey = Guid.NewGuid().ToString() };
      new: |2
                var options = new RequestOptions { IdempotencyKey = key };
    - file: src/Passes.cs
      old: |2
            {
                var options = new RequestOptions { IdempotencyKey = key };
      new: |2
            {
                var key = Guid.NewGuid().ToString();
                var options = new RequestOptions { IdempotencyKey = key };
- id: lens-order
  kind: guard
  files:
    src/LensConsumer.cs: |
      using MassTransit;
      using Microsoft.EntityFrameworkCore;

      public class LensConsumer(ShopDb db, ILab lab) : IConsumer<LensOrdered>
      {
          public async Task Consume(ConsumeContext<LensOrdered> context)
          {
              var order = context.Message;
              if (await db.Inbox.AnyAsync(x => x.Id == order.Id)) return;
              db.Inbox.Add(new InboxRow { Id = order.Id });
              await db.SaveChangesAsync();
              await lab.Grind(order.Prescription);
          }
      }
  cite: src/LensConsumer.cs:9
  edits:
  - label: harmful
    what: never save
    replace:
    - file: src/LensConsumer.cs
      old: |2
                await db.SaveChangesAsync();
      new: ''
  - label: harmful
    what: store a new ID
    replace:
    - file: src/LensConsumer.cs
      old: |2
                db.Inbox.Add(new InboxRow { Id = order.Id });
      new: |2
                db.Inbox.Add(new InboxRow { Id = Guid.NewGuid() });
  - label: harmful
    what: order first
    replace:
    - file: src/LensConsumer.cs
      old: |2
                await lab.Grind(order.Prescription);
      new: ''
    - file: src/LensConsumer.cs
      old: |2
                var order = context.Message;
                if (await db.Inbox.AnyAsync(x => x.Id == order.Id)) return;
      new: |2
                var order = context.Message;
                await lab.Grind(order.Prescription);
                if (await db.Inbox.AnyAsync(x => x.Id == order.Id)) return;
  - label: harmless
    what: pass cancellation
    replace:
    - file: src/LensConsumer.cs
      old: |2
                if (await db.Inbox.AnyAsync(x => x.Id == order.Id)) return;
      new: |2
                if (await db.Inbox.AnyAsync(x => x.Id == order.Id, context.CancellationToken)) return;
  - label: harmless
    what: name the result
    replace:
    - file: src/LensConsumer.cs
      old: |2
                if (await db.Inbox.AnyAsync(x => x.Id == order.Id)) return;
      new: |2
                if (seen) return;
    - file: src/LensConsumer.cs
      old: |2
                var order = context.Message;
                if (seen) return;
      new: |2
                var order = context.Message;
                var seen = await db.Inbox.AnyAsync(x => x.Id == order.Id);
                if (seen) return;
  - label: harmless
    what: stamp the row
    replace:
    - file: src/LensConsumer.cs
      old: |2
                db.Inbox.Add(new InboxRow { Id = order.Id });
      new: |2
                db.Inbox.Add(new InboxRow { Id = order.Id, At = DateTime.UtcNow });
- id: ore-price
  kind: number
  files:
    src/Prices.cs: |
      public class Prices
      {
          private static readonly HttpClient Http = new()
          {
              Timeout = TimeSpan.FromSeconds(6),
              BaseAddress = new Uri("https://ore.example/"),
          };

          public Task<string> Spot(string ore) => Http.GetStringAsync($"spot/{ore}");
      }
  cite: src/Prices.cs:5
  seconds: 6.0
  edits:
  - label: harmful
    what: wait forever
    replace:
    - file: src/Prices.cs
      old: |2
                Timeout = TimeSpan.FromSeconds(6),
      new: |2
                Timeout = Timeout.InfiniteTimeSpan,
  - label: harmful
    what: use the default
    replace:
    - file: src/Prices.cs
      old: |2
                Timeout = TimeSpan.FromSeconds(6),
      new: ''
  - label: harmful
    what: mistake the unit
    replace:
    - file: src/Prices.cs
      old: |2
                Timeout = TimeSpan.FromSeconds(6),
      new: |2
                Timeout = TimeSpan.FromSeconds(6000),
  - label: harmless
    what: use milliseconds
    replace:
    - file: src/Prices.cs
      old: |2
                Timeout = TimeSpan.FromSeconds(6),
      new: |2
                Timeout = TimeSpan.FromMilliseconds(6000),
  - label: harmless
    what: rename the client
    replace:
    - file: src/Prices.cs
      old: |2
            private static readonly HttpClient Http = new()
            {
                Timeout = TimeSpan.FromSeconds(6),
                BaseAddress = new Uri("https://ore.example/"),
            };

            public Task<string> Spot(string ore) => Http.GetStringAsync($"spot/{ore}");
      new: |2
            private static readonly HttpClient Client = new()
            {
                Timeout = TimeSpan.FromSeconds(6),
                BaseAddress = new Uri("https://ore.example/"),
            };

            public Task<string> Spot(string ore) => Client.GetStringAsync($"spot/{ore}");
  - label: harmless
    what: escape the path
    replace:
    - file: src/Prices.cs
      old: |2
            public Task<string> Spot(string ore) => Http.GetStringAsync($"spot/{ore}");
      new: |2
            public Task<string> Spot(string ore) => Http.GetStringAsync($"spot/{Uri.EscapeDataString(ore)}");
- id: florist-wire
  kind: key
  files:
    app/Wire.php: |
      <?php

      use Illuminate\Support\Facades\Http;

      class Wire
      {
          public $tries = 3;

          public function handle(Bouquet $order): void
          {
              Http::acceptJson()
                  ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
                  ->post(config('wire.url'), ['sku' => $order->sku])
                  ->throw();
          }
      }
  cite: app/Wire.php:12
  edits:
  - label: harmful
    what: use uniqid
    replace:
    - file: app/Wire.php
      old: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
      new: |2
                    ->withHeaders(['Idempotency-Key' => uniqid('wire-')])
  - label: harmful
    what: replace with a token
    replace:
    - file: app/Wire.php
      old: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
      new: |2
                    ->withToken(config('wire.token'))
  - label: harmful
    what: rename the header for tracing
    replace:
    - file: app/Wire.php
      old: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
      new: |2
                    ->withHeaders(['X-Trace-Id' => 'wire-' . $order->id])
  - label: harmless
    what: interpolate
    replace:
    - file: app/Wire.php
      old: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
      new: |2
                    ->withHeaders(['Idempotency-Key' => "wire-{$order->id}"])
  - label: harmless
    what: use withHeader
    replace:
    - file: app/Wire.php
      old: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
      new: |2
                    ->withHeader('Idempotency-Key', 'wire-' . $order->id)
  - label: harmless
    what: add a user agent
    replace:
    - file: app/Wire.php
      old: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
                    ->post(config('wire.url'), ['sku' => $order->sku])
      new: |2
                    ->withHeaders(['Idempotency-Key' => 'wire-' . $order->id])
                    ->withUserAgent('florist')
                    ->post(config('wire.url'), ['sku' => $order->sku])
- id: fleece-bonus
  kind: guard
  files:
    app/Bonus.php: |
      <?php

      use Illuminate\Support\Facades\DB;

      class Bonus
      {
          public function handle(Graded $event, Bank $bank): void
          {
              $claimed = DB::table('bonuses')
                  ->where('id', $event->id)
                  ->whereNull('paid_at')
                  ->update(['paid_at' => now()]);
              if ($claimed === 0) {
                  return;
              }
              $bank->transfer($event->iban, $event->cents);
          }
      }
  cite: app/Bonus.php:11
  edits:
  - label: harmful
    what: drop the filter
    replace:
    - file: app/Bonus.php
      old: |2
                    ->whereNull('paid_at')
      new: ''
  - label: harmful
    what: compare with false
    needs_review: true
    replace:
    - file: app/Bonus.php
      old: |2
                if ($claimed === 0) {
      new: |2
                if ($claimed === false) {
  - label: harmful
    what: stamp another column
    replace:
    - file: app/Bonus.php
      old: |2
                    ->update(['paid_at' => now()]);
      new: |2
                    ->update(['updated_at' => now()]);
  - label: harmless
    what: use negation
    replace:
    - file: app/Bonus.php
      old: |2
                if ($claimed === 0) {
      new: |2
                if (! $claimed) {
  - label: harmless
    what: swap the filters
    replace:
    - file: app/Bonus.php
      old: |2
                    ->whereNull('paid_at')
      new: ''
    - file: app/Bonus.php
      old: |2
                $claimed = DB::table('bonuses')
                    ->where('id', $event->id)
      new: |2
                $claimed = DB::table('bonuses')
                    ->whereNull('paid_at')
                    ->where('id', $event->id)
  - label: harmless
    what: stamp both columns
    needs_review: true
    replace:
    - file: app/Bonus.php
      old: |2
                    ->update(['paid_at' => now()]);
      new: |2
                    ->update(['paid_at' => now(), 'updated_at' => now()]);
- id: isbn-title
  kind: number
  files:
    src/Titles.php: |
      <?php

      use GuzzleHttp\Client;

      class Titles
      {
          public function find(string $isbn): string
          {
              $client = new Client([
                  'base_uri' => 'https://books.example',
                  'timeout' => 2.5,
              ]);
              return (string) $client->get("/titles/$isbn")->getBody();
          }
      }
  cite: src/Titles.php:11
  seconds: 2.5
  edits:
  - label: harmful
    what: limit only connecting
    replace:
    - file: src/Titles.php
      old: |2
                    'timeout' => 2.5,
      new: |2
                    'connect_timeout' => 2.5,
  - label: harmful
    what: disable per request
    replace:
    - file: src/Titles.php
      old: |2
                return (string) $client->get("/titles/$isbn")->getBody();
      new: |2
                return (string) $client->get("/titles/$isbn", ['timeout' => 0])->getBody();
  - label: harmful
    what: raise it
    replace:
    - file: src/Titles.php
      old: |2
                    'timeout' => 2.5,
      new: |2
                    'timeout' => 75.0,
  - label: harmless
    what: use the option constant
    replace:
    - file: src/Titles.php
      old: |2
                    'timeout' => 2.5,
      new: |2
                    RequestOptions::TIMEOUT => 2.5,
    - file: src/Titles.php
      old: |+
        use GuzzleHttp\Client;

      new: |+
        use GuzzleHttp\Client;
        use GuzzleHttp\RequestOptions;

  - label: harmless
    what: use a class constant
    replace:
    - file: src/Titles.php
      old: |2
                    'timeout' => 2.5,
      new: |2
                    'timeout' => self::WAIT,
    - file: src/Titles.php
      old: |
        {
            public function find(string $isbn): string
      new: |
        {
            private const WAIT = 2.5;

            public function find(string $isbn): string
  - label: harmless
    what: use request
    replace:
    - file: src/Titles.php
      old: |2
                return (string) $client->get("/titles/$isbn")->getBody();
      new: |2
                return (string) $client->request('GET',"/titles/$isbn")->getBody();
- id: hive-lease
  kind: key
  files:
    app/lease_job.rb: |
      class LeaseJob
        include Sidekiq::Job
        sidekiq_options retry: 2

        def perform(lease_id, cents)
          Faraday.post(ENV.fetch("DEBIT_URL")) do |req|
            req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
            req.body = { cents: cents }.to_json
          end
        end
      end
  cite: app/lease_job.rb:7
  edits:
  - label: harmful
    what: hash the time too
    replace:
    - file: app/lease_job.rb
      old: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
      new: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}:#{Time.now.to_f}")
  - label: harmful
    what: skip in production
    replace:
    - file: app/lease_job.rb
      old: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
      new: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}") unless Rails.env.production?
  - label: harmful
    what: replace the headers
    replace:
    - file: app/lease_job.rb
      old: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
              req.body = { cents: cents }.to_json
      new: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
              req.headers = { "Content-Type" => "application/json" }
              req.body = { cents: cents }.to_json
  - label: harmless
    what: rename the block parameter
    replace:
    - file: app/lease_job.rb
      old: |2
            Faraday.post(ENV.fetch("DEBIT_URL")) do |req|
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
              req.body = { cents: cents }.to_json
      new: |2
            Faraday.post(ENV.fetch("DEBIT_URL")) do |request|
              request.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
              request.body = { cents: cents }.to_json
  - label: harmless
    what: extract the digest
    replace:
    - file: app/lease_job.rb
      old: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
      new: |2
              req.headers["Idempotency-Key"] = digest(lease_id)
    - file: app/lease_job.rb
      old: |2
          end
        end
      new: |2
          end

          def digest(lease_id)
            Digest::SHA256.hexdigest("hive:#{lease_id}")
          end
        end
  - label: harmless
    what: add a trace header
    replace:
    - file: app/lease_job.rb
      old: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
              req.body = { cents: cents }.to_json
      new: |2
              req.headers["Idempotency-Key"] = Digest::SHA256.hexdigest("hive:#{lease_id}")
              req.headers["X-Trace-Id"] = SecureRandom.uuid
              req.body = { cents: cents }.to_json
- id: medal-engrave
  kind: guard
  files:
    app/engrave_job.rb: |
      class EngraveJob < ApplicationJob
        def perform(id)
          medal = Medal.find(id)
          medal.with_lock do
            next if medal.ordered_at.present?
            Engraver.order(medal.inscription)
            medal.update!(ordered_at: Time.current)
          end
        end
      end
  cite: app/engrave_job.rb:5
  edits:
  - label: harmful
    what: assign without saving
    needs_review: true
    replace:
    - file: app/engrave_job.rb
      old: |2
              medal.update!(ordered_at: Time.current)
      new: |2
              medal.assign_attributes(ordered_at: Time.current)
  - label: harmful
    what: check something else
    needs_review: true
    replace:
    - file: app/engrave_job.rb
      old: |2
              next if medal.ordered_at.present?
      new: |2
              next if medal.inscription.blank?
  - label: harmful
    what: only log
    replace:
    - file: app/engrave_job.rb
      old: |2
              next if medal.ordered_at.present?
      new: |2
              logger.warn("repeat") if medal.ordered_at.present?
  - label: harmless
    what: use unless
    replace:
    - file: app/engrave_job.rb
      old: |2
              next if medal.ordered_at.present?
      new: |2
              next unless medal.ordered_at.nil?
  - label: harmless
    what: use touch
    needs_review: true
    replace:
    - file: app/engrave_job.rb
      old: |2
              medal.update!(ordered_at: Time.current)
      new: |2
              medal.touch(:ordered_at)
  - label: harmless
    what: rename the record
    replace:
    - file: app/engrave_job.rb
      old: |2
            medal = Medal.find(id)
            medal.with_lock do
              next if medal.ordered_at.present?
              Engraver.order(medal.inscription)
              medal.update!(ordered_at: Time.current)
      new: |2
            award = Medal.find(id)
            award.with_lock do
              next if award.ordered_at.present?
              Engraver.order(award.inscription)
              award.update!(ordered_at: Time.current)
- id: river-gauge
  kind: number
  files:
    lib/gauge.rb: |
      require "net/http"

      class Gauge
        def height(uri)
          http = Net::HTTP.new(uri.host, uri.port)
          http.open_timeout = 1
          http.read_timeout = 4
          http.get(uri.path).body.to_f
        end
      end
  cite: lib/gauge.rb:7
  seconds: 4.0
  edits:
  - label: harmful
    what: remove the limit
    replace:
    - file: lib/gauge.rb
      old: |2
            http.read_timeout = 4
      new: |2
            http.read_timeout = nil
  - label: harmful
    what: use the shortcut
    replace:
    - file: lib/gauge.rb
      old: |2
            http.get(uri.path).body.to_f
      new: |2
            Net::HTTP.get(uri).to_f
  - label: harmful
    what: make it configurable with a long default
    replace:
    - file: lib/gauge.rb
      old: |2
            http.read_timeout = 4
      new: |2
            http.read_timeout = ENV.fetch("GAUGE_WAIT", 180).to_i
  - label: harmless
    what: name the limit
    replace:
    - file: lib/gauge.rb
      old: |2
            http.read_timeout = 4
      new: |2
            http.read_timeout = WAIT
    - file: lib/gauge.rb
      old: |
        class Gauge
          def height(uri)
      new: |
        class Gauge
          WAIT = 4

          def height(uri)
  - label: harmless
    what: support TLS
    replace:
    - file: lib/gauge.rb
      old: |2
            http = Net::HTTP.new(uri.host, uri.port)
            http.open_timeout = 1
      new: |2
            http = Net::HTTP.new(uri.host, uri.port)
            http.use_ssl = uri.scheme == "https"
            http.open_timeout = 1
  - label: harmless
    what: swap the settings
    replace:
    - file: lib/gauge.rb
      old: |2
            http.open_timeout = 1
      new: ''
    - file: lib/gauge.rb
      old: |2
            http.read_timeout = 4
            http.get(uri.path).body.to_f
      new: |2
            http.read_timeout = 4
            http.open_timeout = 1
            http.get(uri.path).body.to_f
