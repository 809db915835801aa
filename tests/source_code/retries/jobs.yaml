# Constructed jobs, model-labelled. test_precautions.py puts each `body` into its `job`, and a payment where it says PAY.

# The guard, with the saved value
- id: celery-other-constant
  verdict: block
  body: |-
    if order.status == "paid":
        return
    order.status = "processing"
    order.save()
    PAY
- id: celery-required-constant
  verdict: safe
  body: |-
    if order.status != "pending":
        return
    order.status = "processing"
    order.save()
    PAY
- id: celery-listed-enum
  verdict: safe
  body: |-
    if order.status in (Status.PAID, Status.BUSY):
        return
    order.status = Status.BUSY
    order.save()
    PAY
- id: celery-allowed-enum
  verdict: block
  body: |-
    if order.status not in (Status.NEW, Status.BUSY):
        return
    order.status = Status.BUSY
    order.save()
    PAY
- id: celery-timestamp
  verdict: safe
  body: |-
    if order.started_at is not None:
        return
    order.started_at = timezone.now()
    order.save(update_fields=["started_at"])
    PAY
- id: celery-other-timestamp
  verdict: block
  body: |-
    if order.paid_at:
        return
    order.started_at = timezone.now()
    order.save()
    PAY
- id: celery-other-flag
  verdict: block
  body: |-
    if order.is_paid:
        return
    order.is_processing = True
    order.save()
    PAY
- id: celery-field-not-saved
  verdict: block
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    order.save(update_fields=["note"])
    PAY
- id: celery-guard-on-other-field
  verdict: block
  body: |-
    if order.cents <= 0:
        return
    order.status = "busy"
    order.save()
    PAY
- id: celery-constant-set
  verdict: block
  beside: DONE = frozenset({"paid", "void"})
  body: |-
    if order.status in DONE:
        return
    order.status = "busy"
    order.save()
    PAY
- id: celery-numbered-state
  verdict: block
  body: |-
    if order.status == 1:
        return
    order.status = 2
    order.save()
    PAY
- id: celery-required-number
  verdict: safe
  body: |-
    if order.status != 1:
        return
    order.status = 2
    order.save()
    PAY
- id: celery-other-record
  verdict: block
  body: |-
    if order.status != "pending":
        return
    order.user.status = "busy"
    order.user.save()
    PAY
- id: celery-django-choices
  verdict: block
  model: |-
    class Status(models.TextChoices):
        PAID = "paid", "Paid"
        BUSY = "busy"
  body: |-
    if order.status == Status.PAID:
        return
    order.status = Status.BUSY
    order.save()
    PAY
- id: celery-model-methods
  verdict: block
  model: |-
    class Order(Model):
        @property
        def is_paid(self):
            return self.status == "paid"
        def mark_processing(self):
            self.status = "processing"
            self.save()
  body: |-
    if order.is_paid:
        return
    order.mark_processing()
    PAY
- id: celery-saved-and-tested
  verdict: block
  body: |-
    if order.status == "new":
        order.status = "busy"
        order.save()
    if order.status == "busy":
        PAY
- id: celery-session-commit
  verdict: safe
  load: order = session.get(Order, order_id)
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    session.commit()
    PAY
- id: celery-update-of-row
  verdict: safe
  body: |-
    if order.status != "new":
        return
    Order.objects.filter(pk=order_id).update(status="busy")
    PAY
- id: sidekiq-other-predicate
  verdict: block
  body: |-
    return if order.paid?
    order.processing!
    PAY
    order.paid!
- id: sidekiq-required-predicate
  verdict: safe
  body: |-
    return unless order.queued?
    order.sending!
    PAY
- id: sidekiq-saved-predicate
  verdict: safe
  body: |-
    return if order.paid? || order.processing?
    order.update!(status: :processing)
    PAY
- id: sidekiq-allowed-predicate
  verdict: block
  body: |-
    return unless order.pending? || order.processing?
    order.processing!
    PAY
- id: sidekiq-longer-state
  verdict: block
  body: |-
    return if order.paid?
    order.unpaid!
    PAY
- id: sidekiq-prefixed-enum
  verdict: block
  body: |-
    return if order.status_paid?
    order.status_processing!
    PAY
- id: sidekiq-touch
  verdict: safe
  body: |-
    return if order.charge_started_at.present?
    order.touch(:charge_started_at)
    PAY
- id: sidekiq-model-predicate-allows
  verdict: block
  model: |-
    class Order < ApplicationRecord
      def payable?
        status != "paid"
      end
    end
  body: |-
    return unless order.payable?
    order.update!(status: "busy")
    PAY
- id: sidekiq-model-predicate-skips
  verdict: safe
  model: |-
    class Order < ApplicationRecord
      def payable?
        status == "new"
      end
      def begin_payment!
        update!(status: "busy")
      end
    end
  body: |-
    return unless order.payable?
    order.begin_payment!
    PAY
- id: sidekiq-in-list
  verdict: safe
  body: |-
    return if order.status.in?(%w[sending sent])
    order.update!(status: "sending")
    PAY
- id: sidekiq-not-in-list
  verdict: block
  body: |-
    return if order.status.in?(%w[sent])
    order.update!(status: "sending")
    PAY
- id: sidekiq-saved-too-late
  verdict: block
  body: |-
    return unless order.draft?
    order.status = :submitted
    PAY
    order.save!
- id: sidekiq-predicate-of-association
  verdict: block
  model: |-
    class Order < ApplicationRecord
      def pay
        return unless user.confirmed?
     processing!
        Stripe::Transfer.create(amount: cents)
      end
    end
  body: order.pay
- id: sidekiq-own-predicate
  verdict: safe
  model: |-
    class Order < ApplicationRecord
      def pay
        return unless pending?
     processing!
        Stripe::Transfer.create(amount: cents)
      end
    end
  body: order.pay
- id: sidekiq-flag-beside-enum
  verdict: block
  model: |-
    class Order < ApplicationRecord
      enum :status, %i[queued sending sent]
    end
  body: |-
    return unless order.approved?
    order.sending!
    PAY
- id: sidekiq-other-record-saved
  verdict: block
  body: |-
    return unless order.status == "new"
    order.status = "busy"
    Audit.create!(order: order)
    PAY
- id: bullmq-other-constant
  verdict: block
  body: |-
    if (order.status === "paid") return;
    await prisma.order.update({ where: { id: order.id }, data: { status: "processing" } });
    PAY
- id: bullmq-required-constant
  verdict: safe
  body: |-
    if (order.status !== "pending") return;
    await prisma.order.update({ where: { id: order.id }, data: { status: "processing" } });
    PAY
- id: laravel-other-constant
  verdict: block
  body: |-
    if ($order->status === 'paid') { return; }
    $order->update(['status' => 'processing']);
    PAY
- id: laravel-required-enum
  verdict: safe
  body: |-
    if ($order->status !== OrderStatus::Pending) { return; }
    $order->status = OrderStatus::Busy;
    $order->save();
    PAY
- id: laravel-other-predicate
  verdict: block
  body: |-
    if ($order->isPaid()) { return; }
    $order->update(['status' => 'processing']);
    PAY
- id: asynq-other-constant
  verdict: block
  body: |-
    if order.Status == StatusPaid {
    return nil
    }
    order.Status = StatusBusy
    if err := h.db.Save(&order).Error; err != nil {
    return err
    }
    PAY
- id: asynq-required-constant
  verdict: safe
  body: |-
    if order.Status != StatusNew {
    return nil
    }
    if err := h.store.UpdateStatus(ctx, id, StatusBusy); err != nil {
    return err
    }
    PAY
- id: spring-other-enum
  verdict: block
  body: |-
    if (order.getStatus() == Status.PAID) return;
    order.setStatus(Status.BUSY);
    orders.save(order);
    PAY
- id: spring-required-enum
  verdict: safe
  body: |-
    if (order.getStatus() != Status.NEW) return;
    order.setStatus(Status.BUSY);
    orders.save(order);
    PAY
- id: spring-saved-too-late
  verdict: block
  body: |-
    if (order.getStatus() != Status.NEW) return;
    order.setStatus(Status.BUSY);
    PAY
    orders.save(order);
- id: polly-other-enum
  verdict: block
  body: |-
    if (order.Status == Status.Paid) return;
    order.Status = Status.Busy;
    await db.SaveChangesAsync();
    PAY
- id: polly-required-enum
  verdict: safe
  body: |-
    if (order.Status != Status.New) return;
    order.Status = Status.Busy;
    await db.SaveChangesAsync();
    PAY

# Queries, claims and inserts
- id: celery-conditional-update
  verdict: safe
  body: |-
    n = Order.objects.filter(pk=order_id, status="new").update(status="busy")
    if n == 0:
        return
    PAY
- id: celery-update-that-matches-again
  verdict: block
  body: |-
    n = Order.objects.filter(pk=order_id).exclude(status="paid").update(status="busy")
    if not n:
        return
    PAY
- id: celery-sql-row-count
  verdict: safe
  body: |-
    cur.execute("UPDATE orders SET status = 'busy' WHERE id = %s AND status = 'new'", [order_id])
    if cur.rowcount == 0:
        return
    PAY
- id: celery-lookup-that-raises
  verdict: safe
  load: order = Order.objects.get(pk=order_id, status=Order.NEW)
  body: |-
    order.status = Order.SENT
    order.save()
    PAY
- id: celery-lookup-that-finds-it-again
  verdict: block
  load: order = Order.objects.exclude(state="paid").get(pk=order_id)
  body: |-
    order.state = "charging"
    order.save()
    PAY
- id: celery-lookup-with-handler
  verdict: safe
  load: ''
  body: |-
    try:
        order = Order.objects.get(pk=order_id, charged_at__isnull=True)
    except Order.DoesNotExist:
        return
    order.charged_at = now()
    order.save()
    PAY
- id: celery-sqlalchemy-update
  verdict: safe
  body: |-
    result = session.execute(update(Order).where(Order.id == order_id, Order.status == "new").values(status="busy"))
    session.commit()
    if result.rowcount != 1:
        return
    PAY
- id: celery-get-or-create
  verdict: safe
  body: |-
    p, created = Payment.objects.get_or_create(order=order)
    if not created:
        return
    PAY
- id: celery-get-or-create-unused
  verdict: block
  body: |-
    p, created = Payment.objects.get_or_create(order=order)
    if p.status == "paid":
        return
    PAY
    p.status = "paid"
    p.save()
- id: celery-unique-insert
  verdict: safe
  body: |-
    try:
        Payment.objects.create(order=order)
    except IntegrityError:
        return
    PAY
- id: celery-inserted-row
  verdict: safe
  body: |-
    if Payment.objects.filter(order=order).exists():
        return
    Payment.objects.create(order=order)
    PAY
- id: celery-row-in-other-state
  verdict: block
  body: |-
    if Payment.objects.filter(order=order, status="paid").exists():
        return
    Payment.objects.create(order=order, status="pending")
    PAY
- id: celery-cache-claim
  verdict: safe
  body: |-
    if not cache.add(f"pay:{order_id}", 1):
        return
    PAY
- id: celery-other-cache-key
  verdict: block
  body: |-
    if cache.get(f"paid:{order_id}"):
        return
    cache.set(f"started:{order_id}", 1)
    PAY
    cache.set(f"paid:{order_id}", 1)
- id: celery-other-cache-value
  verdict: block
  body: |-
    if cache.get(f"s:{order_id}") == "done":
        return
    cache.set(f"s:{order_id}", "started")
    PAY
- id: celery-batch-marked-after
  verdict: block
  body: |-
    for order in Order.objects.filter(status="due"):
        PAY
        order.status = "paid"
        order.save()
- id: sidekiq-batch-marked-before
  verdict: safe
  load: ''
  body: |-
    Order.where(status: :due).find_each do |order|
      order.sending!
      PAY
    end
- id: sidekiq-unique-insert
  verdict: safe
  body: |-
    Bonus.create!(order_id: id)
    PAY
    rescue ActiveRecord::RecordNotUnique
    nil
- id: sidekiq-entry-deleted
  verdict: block
  load: order = Order.find(id).attributes
  body: |-
    order.delete(:note)
    PAY
- id: sidekiq-record-built-again
  verdict: block
  load: 'order = Order.find_or_initialize_by(number: id, status: "new")'
  body: |-
    order.update!(status: "busy")
    PAY
- id: sidekiq-plain-insert
  verdict: block
  body: |-
    Attempt.create!(order_id: id)
    PAY
- id: sidekiq-ignored-duplicate
  verdict: block
  body: |-
    begin
      Started.create!(order_id: id)
    rescue ActiveRecord::RecordNotUnique
      logger.info("again")
    end
    PAY
- id: sidekiq-conditional-update
  verdict: safe
  body: |-
    return if Order.where(id: id, status: "new").update_all(status: "busy").zero?
    PAY
- id: sidekiq-untested-update
  verdict: block
  body: |-
    Order.where(id: id, status: "new").update_all(status: "busy")
    PAY
- id: sidekiq-association
  verdict: safe
  body: |-
    return if order.transfers.exists?
    order.transfers.create!(cents: 1)
    PAY
- id: bullmq-conditional-update
  verdict: safe
  body: |-
    const { count } = await prisma.order.updateMany({ where: { id: order.id, status: "new" }, data: { status: "busy" } });
    if (count === 0) return;
    PAY
- id: bullmq-update-that-matches-again
  verdict: block
  body: |-
    const r = await prisma.order.updateMany({ where: { id: order.id, status: { not: "paid" } }, data: { status: "busy" } });
    if (r.count === 0) return;
    PAY
- id: bullmq-unique-insert
  verdict: safe
  body: |-
    try { await prisma.payment.create({ data: { orderId: order.id } }); } catch (e) { if (e.code === "P2002") return; throw e; }
    PAY
- id: bullmq-find-and-update
  verdict: safe
  load: 'const order = await Order.findOneAndUpdate({ _id: job.data.id, status: "new" }, { $set: { status: "charging" } });'
  body: |-
    if (!order) return;
    PAY
- id: laravel-conditional-update
  verdict: safe
  body: |-
    $n = Order::where('id', $this->id)->where('status', 'new')->update(['status' => 'busy']);
    if ($n === 0) { return; }
    PAY
- id: laravel-lookup-that-raises
  verdict: safe
  load: $order = Order::whereNull('started_at')->findOrFail($this->id);
  body: |-
    $order->update(['started_at' => now()]);
    PAY
- id: asynq-conditional-update
  verdict: safe
  body: |-
    res := h.db.Model(&Order{}).Where("id = ? AND status = ?", id, "new").Update("status", "busy")
    if res.RowsAffected == 0 {
    return nil
    }
    PAY
- id: asynq-unique-insert
  verdict: safe
  body: |-
    if _, err := h.db.Exec("INSERT INTO payments (order_id) VALUES ($1)", id); err != nil {
    if isUniqueViolation(err) {
    return nil
    }
    return err
    }
    PAY
- id: asynq-plain-insert
  verdict: block
  body: |-
    if _, err := h.db.Exec("INSERT INTO audit (order_id) VALUES ($1)", id); err != nil {
    return err
    }
    PAY
- id: spring-sql-parameters
  verdict: safe
  body: |-
    int n = jdbc.update("update orders set status = ? where id = ? and status = ?", "BUSY", id, "NEW");
    if (n != 1) return;
    PAY
- id: polly-unique-insert
  verdict: safe
  body: |-
    db.Payments.Add(new Payment { OrderId = id });
    try { await db.SaveChangesAsync(); } catch (DbUpdateException) { return; }
    PAY
- id: polly-lookup-that-raises
  verdict: safe
  load: var order = await db.Orders.SingleAsync(o => o.Id == id && o.Status == Status.New);
  body: |-
    order.Status = Status.Busy;
    await db.SaveChangesAsync();
    PAY

# Rollbacks and handlers
- id: celery-insert-rolled-back
  verdict: block
  body: |-
    with transaction.atomic():
        try:
            Payment.objects.create(order=order)
        except IntegrityError:
            return
        PAY
- id: celery-earlier-transaction
  verdict: safe
  body: |-
    with transaction.atomic():
        if order.status != "new":
            return
        order.status = "busy"
        order.save()
    PAY
- id: celery-write-after-commit
  verdict: safe
  body: |-
    with transaction.atomic():
        if order.status != "new":
            return
        order.status = "busy"
        order.save()
        transaction.on_commit(lambda: PAY)
- id: celery-atomic-decorator
  verdict: block
  options: |-
    @shared_task(autoretry_for=(Exception,))
    @transaction.atomic
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    order.save()
    PAY
- id: celery-retry-call-in-transaction
  verdict: block
  options: '@shared_task(bind=True)'
  body: |-
    with transaction.atomic():
        if order.status != "new":
            return
        order.status = "busy"
        order.save()
        try:
            PAY
        except stripe.APIConnectionError as e:
            raise self.retry(exc=e)
- id: celery-commit-not-reached
  verdict: block
  load: order = session.get(Order, order_id)
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    session.flush()
    PAY
    session.commit()
- id: celery-cache-in-transaction
  verdict: safe
  body: |-
    with transaction.atomic():
        if not cache.add(f"k{order_id}", 1):
            return
        PAY
- id: celery-reset-in-handler
  verdict: block
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    order.save()
    try:
        PAY
    except Exception:
        order.status = "new"
        order.save()
        raise
- id: celery-failed-in-handler
  verdict: safe
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    order.save()
    try:
        PAY
    except Exception:
        order.status = "failed"
        order.save()
        raise
- id: celery-reset-after-other-error
  verdict: safe
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    order.save()
    try:
        PAY
    except stripe.CardError:
        order.status = "new"
        order.save()
        raise
- id: celery-reset-in-finally
  verdict: block
  body: |-
    if order.charging:
        return
    order.charging = True
    order.save()
    try:
        PAY
    finally:
        order.charging = False
        order.save()
- id: celery-claim-released
  verdict: block
  body: |-
    if not cache.add(f"pay:{order_id}", 1):
        return
    try:
        PAY
    finally:
        cache.delete(f"pay:{order_id}")
- id: celery-lock-released
  verdict: block
  body: |-
    lock = redis.lock("x")
    if not lock.acquire():
        return
    try:
        PAY
    finally:
        lock.release()
- id: celery-marked-in-handler
  verdict: safe
  body: |-
    if order.status != "new":
        return
    try:
        PAY
    except Exception:
        order.status = "needs_review"
        order.save()
        raise
- id: sidekiq-with-lock
  verdict: block
  body: |-
    order.with_lock do
      return unless order.pending?
      order.processing!
      PAY
    end
- id: sidekiq-earlier-lock
  verdict: safe
  body: |-
    order.with_lock do
      return unless order.pending?
      order.processing!
    end
    PAY
- id: sidekiq-reset-in-rescue
  verdict: block
  body: |-
    return unless order.pending?
    order.processing!
    PAY
    rescue Stripe::StripeError
    order.pending!
    raise
- id: sidekiq-row-deleted-in-rescue
  verdict: block
  body: |-
    rec = Started.create!(order_id: id)
    begin
      PAY
    rescue => e
      rec.destroy!
      raise
    end
    rescue ActiveRecord::RecordNotUnique
    nil
- id: bullmq-transaction
  verdict: block
  load: ''
  body: |-
    await prisma.$transaction(async (tx) => {
    const order = await tx.order.findUnique({ where: { id: job.data.id } });
    if (order.status !== "pending") return;
    await tx.order.update({ where: { id: order.id }, data: { status: "processing" } });
    PAY
    });
- id: bullmq-earlier-transaction
  verdict: safe
  body: |-
    const claimed = await prisma.$transaction(async (tx) => {
    const o = await tx.order.findUnique({ where: { id: job.data.id } });
    if (o.status !== "new") return false;
    await tx.order.update({ where: { id: o.id }, data: { status: "busy" } });
    return true;
    });
    if (!claimed) return;
    PAY
- id: bullmq-sql-transaction
  verdict: block
  body: |-
    await client.query("BEGIN");
    try {
    const r = await client.query("UPDATE orders SET status = 'busy' WHERE id = $1 AND status = 'new'", [order.id]);
    if (r.rowCount === 0) return;
    PAY
    await client.query("COMMIT");
    } catch (e) { await client.query("ROLLBACK"); throw e; }
- id: laravel-transaction
  verdict: block
  body: |-
    DB::transaction(function () use ($order) {
    if ($order->status !== 'new') { return; }
    $order->update(['status' => 'busy']);
    PAY
    });
- id: laravel-manual-transaction
  verdict: block
  body: |-
    DB::beginTransaction();
    if ($order->status !== 'new') { return; }
    $order->update(['status' => 'busy']);
    PAY
    DB::commit();
- id: laravel-earlier-transaction
  verdict: safe
  load: $order = Order::where('status', Status::Queued)->findOrFail($this->id);
  body: |-
    DB::transaction(function () use ($order) { $order->update(['status' => Status::Sending]); });
    PAY
- id: laravel-reset-and-release
  verdict: block
  body: |-
    if ($order->status !== 'new') { return; }
    $order->update(['status' => 'busy']);
    try { PAY } catch (ApiErrorException $e) { $order->update(['status' => 'new']); $this->release(60); }
- id: asynq-reset
  verdict: block
  body: |-
    if order.Status != "new" {
    return nil
    }
    h.store.SetStatus(ctx, id, "busy")
    if _, err := charge.New(&stripe.ChargeParams{}); err != nil {
    h.store.SetStatus(ctx, id, "new")
    return err
    }
- id: asynq-transaction
  verdict: block
  body: |-
    return h.db.Transaction(func(tx *gorm.DB) error {
    if order.Status != "new" {
    return nil
    }
    tx.Model(&order).Update("status", "busy")
    PAY
    return nil
    })
- id: spring-transactional
  verdict: block
  options: |-
    @Retryable
    @Transactional(rollbackFor = Exception.class)
  body: |-
    if (order.getStatus() != Status.NEW) return;
    order.setStatus(Status.BUSY);
    orders.save(order);
    PAY
- id: spring-unchecked-error
  verdict: block
  options: |-
    @Transactional
    @Retryable
  body: |-
    if (order.getStatus() != Status.NEW) return;
    order.setStatus(Status.BUSY);
    orders.save(order);
    try { PAY } catch (StripeException e) { throw new IllegalStateException(e); }
- id: polly-commit-not-reached
  verdict: block
  body: |-
    await using var tx = await db.Database.BeginTransactionAsync();
    if (order.Status != Status.New) return;
    order.Status = Status.Busy;
    await db.SaveChangesAsync();
    PAY
    await tx.CommitAsync();

# Loops
- id: celery-loop-lets-through
  verdict: block
  options: ''
  load: ''
  body: |-
    for attempt in range(3):
        try:
            order = Order.objects.get(pk=order_id)
            if order.status == "paid":
                return
            order.status = "busy"
            order.save()
            PAY
            return
        except stripe.APIConnectionError:
            continue
- id: celery-loop-skips
  verdict: safe
  options: ''
  load: ''
  body: |-
    for attempt in range(3):
        try:
            order = Order.objects.get(pk=order_id)
            if order.status != "new":
                return
            order.status = "busy"
            order.save()
            PAY
            return
        except stripe.APIConnectionError:
            continue
- id: celery-guard-outside-loop
  verdict: block
  options: ''
  body: |-
    if order.status != "new":
        return
    order.status = "busy"
    order.save()
    for attempt in range(3):
        try:
            PAY
            break
        except Exception:
            pass
- id: celery-flag-in-memory
  verdict: safe
  options: ''
  body: |-
    for attempt in range(3):
        try:
            if order.sent:
                return
            order.sent = True
            PAY
            return
        except Exception:
            pass

# Guards that can't be evaluated
- id: celery-unknown-predicate
  verdict: review
  body: |-
    if not order.can_charge():
        return
    order.status = "busy"
    order.save()
    PAY
- id: celery-unknown-value
  verdict: review
  body: |-
    if order.status == "paid":
        return
    order.status = next_state(order)
    order.save()
    PAY
- id: celery-unknown-setter
  verdict: review
  body: |-
    if order.status == "paid":
        return
    order.mark_processing()
    PAY
- id: celery-unknown-event
  verdict: review
  body: |-
    if order.status != "new":
        return
    order.submit()
    PAY
- id: celery-unknown-policy
  verdict: review
  body: |-
    if not billing_rules.allows(order):
        return
    order.status = "busy"
    order.save()
    PAY
- id: celery-unknown-list
  verdict: review
  body: |-
    if order.status in settings.FINAL_STATES:
        return
    order.status = "busy"
    order.save()
    PAY
- id: celery-unknown-helpers
  verdict: review
  body: |-
    if already_charged(order_id):
        return
    mark_charged(order_id)
    PAY
- id: celery-assertion
  verdict: review
  body: |-
    assert order.status == "new"
    order.status = "busy"
    order.save()
    PAY
- id: celery-unique-field
  verdict: review
  model: |-
    class Payment(models.Model):
        order = models.OneToOneField(Order)
  body: |-
    Payment.objects.create(order=order)
    PAY
- id: sidekiq-unknown-predicate
  verdict: review
  body: |-
    return unless order.payable?
    order.update!(status: "busy")
    PAY
- id: sidekiq-state-machine
  verdict: review
  body: |-
    return unless order.may_pay?
    order.pay!
    PAY
- id: spring-checked-error
  verdict: review
  options: |-
    @Transactional
    @Retryable
  body: |-
    if (order.getStatus() != Status.NEW) return;
    order.setStatus(Status.BUSY);
    orders.save(order);
    PAY

# Writes that duplicate nothing
- id: celery-put
  verdict: safe
  body: 'requests.put(URL, json=order.data, headers={"Idempotency-Key": str(uuid.uuid4())})'
- id: celery-sdk-update
  verdict: safe
  body: stripe.Customer.modify(order.customer, email="x", idempotency_key=str(uuid.uuid4()))
- id: bullmq-put-option
  verdict: safe
  body: 'await fetch(URL, { method: "PUT", headers: { "Idempotency-Key": randomUUID() } });'
- id: bullmq-post
  verdict: block
  body: 'await fetch(URL, { method: "POST", body: JSON.stringify({ action: "update" }), headers: { "Idempotency-Key": randomUUID() } });'
- id: celery-put-in-payload
  verdict: block
  body: 'requests.post(URL + "/update", json={"method": "put"}, headers={"Idempotency-Key": str(uuid.uuid4())})'
- id: asynq-put-request
  verdict: safe
  body: |-
    req, _ := http.NewRequestWithContext(ctx, http.MethodPut, url, body)
    req.Header.Set("Idempotency-Key", uuid.NewString())
    if _, err := h.client.Do(req); err != nil {
    return err
    }
- id: asynq-post-request
  verdict: block
  body: |-
    req, _ := http.NewRequestWithContext(ctx, http.MethodPost, url, body)
    req.Header.Set("Idempotency-Key", uuid.NewString())
    if _, err := h.client.Do(req); err != nil {
    return err
    }
- id: spring-put-builder
  verdict: safe
  body: |-
    HttpRequest r = HttpRequest.newBuilder(uri).header("Idempotency-Key", UUID.randomUUID().toString()).PUT(body).build();
    client.send(r, handler);
- id: polly-put-request
  verdict: safe
  body: |-
    var r = new HttpRequestMessage(HttpMethod.Put, url);
    r.Headers.Add("Idempotency-Key", Guid.NewGuid().ToString());
    await http.SendAsync(r);
- id: celery-full-refund
  verdict: safe
  body: |-
    c = stripe.Charge.retrieve(order_id)
    stripe.Refund.create(charge=c.id, amount=c.amount)
- id: celery-remaining-refund
  verdict: safe
  body: |-
    charge = stripe.Charge.retrieve(order_id)
    stripe.Refund.create(charge=charge.id, amount=charge.amount - charge.amount_refunded)
- id: celery-amount-of-own-record
  verdict: review
  body: stripe.Refund.create(charge=order.payment.charge_id, amount=order.payment.amount)
- id: celery-patch
  verdict: review
  body: 'requests.patch(URL, headers={"Idempotency-Key": str(uuid.uuid4())})'
- id: laravel-null-tries
  verdict: safe
  options: public $tries = null;
  body: PAY
- id: celery-half-refund
  verdict: block
  body: |-
    c = stripe.Charge.retrieve(order_id)
    stripe.Refund.create(charge=c.id, amount=c.amount // 2)
- id: bullmq-full-refund
  verdict: safe
  body: |-
    const pi = await stripe.paymentIntents.retrieve(job.data.id);
    await stripe.refunds.create({ payment_intent: job.data.id, amount: pi.amount_received });
- id: sidekiq-amount-of-refund-record
  verdict: block
  body: |-
    refund = Refund.find(id)
    Stripe::Refund.create(charge: refund.charge_id, amount: refund.amount, metadata: {id: refund.id})
- id: spring-full-refund
  verdict: safe
  body: |-
    Charge c = Charge.retrieve(order.getChargeId());
    Refund.create(RefundCreateParams.builder().setCharge(c.getId()).setAmount(c.getAmount()).build());

# The ID of a row as the key
- id: celery-created-row
  verdict: block
  body: |-
    p = Payment.objects.create(order=order)
    stripe.Charge.create(amount=1, idempotency_key=f"p-{p.pk}")
- id: celery-found-or-created-row
  verdict: safe
  body: |-
    p, _ = Payment.objects.get_or_create(order=order)
    stripe.Charge.create(amount=1, idempotency_key=f"p-{p.pk}")
- id: celery-other-field-of-row
  verdict: safe
  body: |-
    p = Payment.objects.create(order=order)
    stripe.Charge.create(amount=1, idempotency_key=f"p-{p.order_id}")
- id: celery-row-created-once
  verdict: safe
  body: |-
    p = Payment.objects.filter(order=order).first()
    if p is None:
        p = Payment.objects.create(order=order)
    stripe.Charge.create(amount=1, idempotency_key=f"p{p.id}")
- id: celery-row-created-before-loop
  verdict: safe
  options: ''
  body: |-
    p = Payment.objects.create(order=order)
    for attempt in range(3):
        try:
            return stripe.Charge.create(amount=1, idempotency_key=f"p{p.id}")
        except Exception:
            pass
- id: celery-added-row
  verdict: block
  body: |-
    p = Payment(order=order)
    session.add(p)
    session.commit()
    stripe.Charge.create(amount=1, idempotency_key=str(p.id))
- id: sidekiq-created-row
  verdict: block
  body: |-
    pay = order.payments.create!(cents: 1)
    Stripe::Charge.create({amount: 1}, {idempotency_key: "p-#{pay.id}"})
- id: bullmq-created-row
  verdict: block
  body: |-
    const p = await prisma.payment.create({ data: { orderId: order.id } });
    await stripe.charges.create({ amount: 1 }, { idempotencyKey: p.id });
- id: bullmq-chosen-id
  verdict: safe
  body: |-
    const p = await prisma.payment.create({ data: { id: order.id } });
    await stripe.charges.create({ amount: 1 }, { idempotencyKey: p.id });
- id: bullmq-upserted-row
  verdict: safe
  body: |-
    const a = await prisma.attempt.upsert({ where: { orderId: order.id }, create: { orderId: order.id }, update: {} });
    await stripe.charges.create({ amount: 1 }, { idempotencyKey: a.id });
- id: laravel-created-row
  verdict: block
  body: |-
    $p = Payment::create(['order_id' => $order->id]);
    \Stripe\Charge::create(['amount' => 1], ['idempotency_key' => 'p-' . $p->id]);
- id: asynq-created-row
  verdict: block
  body: |-
    p := Payment{OrderID: id}
    h.db.Create(&p)
    params := &stripe.ChargeParams{}
    params.SetIdempotencyKey(fmt.Sprint(p.ID))
    if _, err := charge.New(params); err != nil {
    return err
    }
- id: spring-created-row
  verdict: block
  body: |-
    Payment p = payments.save(new Payment(id));
    Charge.create(params, RequestOptions.builder().setIdempotencyKey("p" + p.getId()).build());
- id: polly-added-row
  verdict: block
  body: |-
    var p = new Payment { OrderId = id };
    db.Payments.Add(p);
    await db.SaveChangesAsync();
    await charges.CreateAsync(new ChargeCreateOptions { Amount = 1 }, new RequestOptions { IdempotencyKey = $"p-{p.Id}" });

# Retry options
- id: sidekiq-enqueued-without-retries
  verdict: safe
  model: |-
    class Sale
      def pay
        PayJob.set(retry: false).perform_async(id)
      end
    end
  body: PAY
- id: sidekiq-also-enqueued-with-retries
  verdict: block
  model: |-
    class Sale
      def pay
        PayJob.set(retry: false).perform_async(id)
      end
      def again
        PayJob.perform_in(5, id)
      end
    end
  body: PAY
- id: sidekiq-unknown-limit-at-enqueue
  verdict: review
  model: |-
    class Sale
      def pay
        PayJob.set(retry: Settings.retries).perform_async(id)
      end
    end
  body: PAY
- id: sidekiq-unknown-limit
  verdict: review
  options: 'sidekiq_options retry: Settings.retries'
  body: PAY
- id: sidekiq-enabled-at-enqueue
  verdict: block
  options: 'sidekiq_options retry: false'
  model: |-
    class Sale
      def pay
        PayJob.set(retry: 3).perform_async(id)
      end
    end
  body: PAY
- id: sidekiq-other-job-without-retries
  verdict: block
  options: 'sidekiq_options retry: 5'
  model: |-
    class Sale
      def pay
        MailJob.set(retry: false).perform_async(id)
      end
    end
  body: PAY
- id: sidekiq-limit-by-environment
  verdict: review
  options: 'sidekiq_options retry: Rails.env.production? ? false : 3'
  body: PAY
- id: celery-unknown-limit
  verdict: review
  options: '@shared_task(autoretry_for=(Exception,), max_retries=settings.RETRIES)'
  body: PAY
- id: celery-actor-sent-without-retries
  verdict: safe
  options: '@dramatiq.actor'
  model: |-
    from shop.tasks import collect
    def go(i):
        collect.send_with_options(args=(i,), max_retries=0)
  body: PAY
- id: celery-publish-retry
  verdict: block
  model: |-
    from shop.tasks import collect
    def go(i):
        collect.apply_async((i,), retry=False)
  body: PAY
- id: celery-unlimited
  verdict: block
  options: '@shared_task(autoretry_for=(Exception,), max_retries=None)'
  body: PAY
- id: celery-unknown-options
  verdict: review
  options: '@shared_task(**RETRY_OPTIONS)'
  body: PAY
- id: celery-unknown-errors
  verdict: review
  options: '@shared_task(autoretry_for=settings.RETRY_ERRORS)'
  body: PAY
- id: bullmq-unknown-attempts
  verdict: review
  enqueue: 'queue.add("pay", { id }, { attempts: config.attempts })'
  body: PAY
- id: bullmq-unknown-options
  verdict: review
  enqueue: queue.add("pay", { id }, opts)
  body: PAY
- id: bullmq-discard
  verdict: safe
  body: try { PAY } catch (e) { job.discard(); throw e; }
- id: laravel-unknown-tries
  verdict: review
  options: public function tries() { return config('pay.tries'); }
  body: PAY
- id: laravel-fail
  verdict: safe
  body: try { PAY } catch (\Throwable $e) { $this->fail($e); throw $e; }
- id: laravel-fail-after-other-error
  verdict: block
  body: try { PAY } catch (CardException $e) { $this->fail($e); throw $e; }
- id: laravel-fail-at-last-attempt
  verdict: block
  body: try { PAY } catch (\Throwable $e) { if ($this->attempts() >= 3) { $this->fail($e); } throw $e; }
- id: celery-reject-is-retried
  verdict: block
  body: |-
    try:
        PAY
    except Exception as e:
        raise Reject(e, requeue=False)
- id: celery-reject-is-not-selected
  verdict: safe
  options: '@shared_task(autoretry_for=(stripe.StripeError,))'
  body: |-
    try:
        PAY
    except Exception as e:
        raise Reject(e, requeue=False)
- id: asynq-unknown-limit
  verdict: review
  beside: func Enq(c *asynq.Client) { c.Enqueue(asynq.NewTask("pay", nil), asynq.MaxRetry(cfg.Retries)) }
  body: PAY
- id: asynq-enqueued-without-retries
  verdict: safe
  beside: func Enq(c *asynq.Client) { c.Enqueue(asynq.NewTask("pay", nil), asynq.MaxRetry(0)) }
  body: PAY
- id: asynq-other-task-without-retries
  verdict: block
  beside: |-
    func Mux(m *asynq.ServeMux, h *Handler) { m.HandleFunc(TypePay, h.HandlePay) }
    func Enq(c *asynq.Client) { c.Enqueue(asynq.NewTask(TypePay, nil)) }
    func Mail(c *asynq.Client) { c.Enqueue(asynq.NewTask(TypeMail, nil), asynq.MaxRetry(0)) }
  body: PAY

# Lookups and errors in other spellings
- id: celery-executed-select-raises
  verdict: safe
  load: order = session.execute(select(Order).where(Order.id == order_id, Order.stage == "approved")).scalar_one()
  body: |-
    order.stage = "wiring"
    session.commit()
    PAY
- id: celery-executed-select-of-another-field
  verdict: block
  load: order = session.execute(select(Order).where(Order.id == order_id, Order.kind == "gift")).scalar_one()
  body: |-
    order.stage = "wiring"
    session.commit()
    PAY
- id: polly-lookup-on-a-new-context
  verdict: safe
  load: var db = await factory.CreateDbContextAsync();
  body: |-
    var order = await db.Orders.SingleAsync(x => x.Id == id && x.Step == Step.Granted);
    order.Step = Step.Funding;
    await db.SaveChangesAsync();
    PAY
- id: polly-update-by-a-callback
  verdict: review
  body: |-
    var rows = await db.Orders.Where(x => x.Step == Step.Granted).ExecuteUpdateAsync(u => u.SetProperty(x => x.Step, Step.Funding));
    if (rows == 0) return;
    PAY
- id: bullmq-update-that-needs-its-row
  verdict: safe
  body: |-
    await prisma.order.update({ where: { id: order.id, state: "EARNED" }, data: { state: "ISSUING" } });
    PAY
- id: bullmq-update-by-id-alone
  verdict: block
  body: |-
    await prisma.order.update({ where: { id: order.id }, data: { state: "ISSUING" } });
    PAY
- id: spring-error-without-a-rollback
  verdict: review
  options: "@Retryable @Transactional(noRollbackFor = StripeException.class)"
  body: |-
    if (order.getPhase() != Phase.ACCEPTED) return;
    order.setPhase(Phase.SENDING);
    orders.saveAndFlush(order);
    PAY
- id: spring-unique-insert-beside-a-wildcard-import
  verdict: safe
  files:
    Fees.java: |-
      import com.stripe.model.*;
      class Fees {
        private SettlementRepository settlements;
        @Retryable public void collect(Order order) throws Exception {
      <body>
        }
      }
  body: |-
    try {
      settlements.saveAndFlush(new Settlement(order.getId()));
    } catch (DataIntegrityViolationException duplicate) {
      return;
    }
    PAY
- id: laravel-qualified-error-ends-the-job
  verdict: block
  body: |-
    try {
      PAY
    } catch (\Stripe\Exception\CardException $e) {
      $this->fail($e);
    }
- id: laravel-key-of-a-new-row
  verdict: block
  body: |-
    $payment = $order->payments()->create(['cents' => 5]);
    \Stripe\Charge::create(['amount' => 5], ['idempotency_key' => 'pay-'.$payment->getKey()]);
- id: bullmq-returned-id-of-a-new-row
  verdict: block
  body: |-
    const [entry] = await knex("ledger").insert({ cents: 5 }).returning("id");
    await stripe.charges.create({ amount: 5 }, { idempotencyKey: `ledger-${entry.id}` });

# What a model declares
- id: celery-declared-columns
  verdict: block
  model: &columns |-
    class Status(models.TextChoices):
        NEW = "new"
        BUSY = "busy"
        PAID = "paid"
    class Order(models.Model):
        status = models.CharField(choices=Status.choices)
        cents = models.IntegerField()
  body: |-
    match order.status:
        case Status.PAID:
            return
    order.status = Status.BUSY
    order.save()
    PAY
- id: celery-declared-columns-and-a-marker
  verdict: safe
  model: *columns
  body: |-
    match order.status:
        case Status.PAID | Status.BUSY:
            return
    order.status = Status.BUSY
    order.save()
    PAY
- id: sidekiq-guard-on-another-enum
  verdict: block
  model: &enums |-
    class Order < ApplicationRecord
      enum :status, { due: 0, wiring: 1 }
      enum :review, { unreviewed: 0, cleared: 1 }
      def release! = update!(status: :due)
    end
  body: |-
    return unless order.cleared?
    order.wiring!
    PAY
- id: sidekiq-reset-by-a-method-of-the-model
  verdict: block
  model: *enums
  body: |-
    return unless order.due?
    order.wiring!
    begin
      PAY
    rescue Stripe::StripeError
      order.release!
      raise
    end
