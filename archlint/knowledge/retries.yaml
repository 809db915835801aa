# What source_code/retries/ knows about payment SDKs, errors and retry libraries. retries.py describes each key.
# Methods and arguments are compared in lower case and without punctuation, so one spelling covers all languages.
# But a job's option is only known in the exact spelling that is listed.

providers:
  # Without a key, the SDK generates one for each call. That only covers its own retries.
  - id: stripe
    host: api.stripe.com
    key: idempotency_key
    key_in_params: [python, go]
    payments:
      - {does: creates a charge, resource: charge, methods: [create, new]}
      - {does: confirms a new payment, resource: payment_intent, methods: [create, new], only_with: confirm}
      - {does: creates a transfer, resource: transfer, methods: [create, new]}
      - {does: creates a payout, resource: payout, methods: [create, new]}
      - {does: starts a subscription, resource: subscription, methods: [create, new]}
      # A second full refund or final capture is rejected.
      - {does: refunds an amount, resource: refund, methods: [create, new], only_with: amount}
      - {does: captures an amount, resource: payment_intent, methods: [capture], only_with_false: final_capture}
    repeatable: [capture, confirm, cancel, pay, update, modify, delete]
    lookups: [list, search, all, amount_refunded, refunded]
    balances: [balance]
    full_amounts: [amount, amount_captured, amount_received]
    source: stripe-python 17.2, stripe/_refund.py, _payment_intent.py, params/_payment_intent_capture_params.py; stripe/stripe-go, stripe.go

  - id: braintree
    key: api_request_key
    key_in_params: [python, javascript, typescript, go, java, csharp, php, ruby]
    payments:
      - {does: makes a sale, resource: transaction, methods: [sale]}
      - {does: pays a credit, resource: transaction, methods: [credit]}
      # Without an amount, a second refund finds nothing left. The SDK has an error for that, `HasAlreadyBeenRefunded`.
      - {does: refunds an amount, resource: transaction, methods: [refund], only_with: amount, position: 1}
    own_methods: [sale]
    repeatable: [void, submit_for_settlement]
    lookups: [search, refund_ids]
    full_amounts: [amount]
    source: braintree 4.48, braintree/transaction_gateway.py, error_codes.py

# Each row is one failure, with the classes that catch it and the codes that it carries.
errors:
  - of: [stripe]
    unless: [csharp, go]
    cause: lost response
    names: [APIConnectionError, StripeConnectionError, ApiConnectionException, StripeError, StripeException, ApiErrorException, api_connection_error]
    source: &stripe stripe/stripe-python, stripe/_error.py, and the error classes of its Ruby, Node, PHP and Java SDKs
  - of: [stripe]
    cause: server error
    names: [APIError, StripeAPIError, ApiException, UnknownApiErrorException, StripeError, StripeException, ApiErrorException, api_error, ErrorTypeAPI]
    source: *stripe
  - of: [stripe]
    cause: rate limit
    names: [RateLimitError, StripeRateLimitError, RateLimitException, StripeError, StripeException, ApiErrorException, rate_limit, ErrorCodeRateLimit]
    source: *stripe
  - of: [stripe]
    only: [php]
    cause: rate limit
    names: [RateLimitException, InvalidRequestException]
    source: stripe/stripe-php, lib/Exception/RateLimitException.php
  # These two SDKs pass on the error of their HTTP client.
  - of: [stripe, braintree, http]
    only: [csharp, go]
    cause: lost response
    names: [HttpRequestException, TaskCanceledException, OperationCanceledException, WebException, TimeoutRejectedException, DeadlineExceeded, EOF, ECONNRESET]
    source: stripe/stripe-dotnet, SystemNetHttpClient.cs; stripe/stripe-go, stripe.go
  # So do Braintree's SDKs for Python and Ruby.
  - of: [braintree]
    only: [python, ruby]
    cause: lost response
    names: [ConnectionError, Timeout, ReadTimeout, RequestException, OSError, IOError, EOFError, ECONNRESET]
    source: braintree 4.48, braintree/util/http.py; braintree 4.38 for Ruby, lib/braintree/http.rb
  # In Python, only with `wrap_http_exceptions`.
  - of: [braintree]
    cause: lost response
    names: [ReadTimeoutError, TimeoutError, ConnectionError, UnexpectedError, BraintreeError, Timeout, Connection, Unexpected, TimeoutException,
      UnexpectedException, BraintreeException, RuntimeException, unexpectedError]
    source: &braintree braintree 4.48, braintree/util/http.py, and the error classes of its Java, PHP, Node and .NET SDKs
  - of: [braintree]
    cause: server error
    names: [ServerError, GatewayTimeoutError, ServiceUnavailableError, ServiceUnavailableException, ServiceUnavailable, BraintreeError, GatewayTimeout,
      ServerException, GatewayTimeoutException, BraintreeException, RuntimeException, serverError, gatewayTimeoutError]
    source: *braintree
  - of: [braintree]
    cause: rate limit
    names: [TooManyRequestsError, TooManyRequestsException, BraintreeError, BraintreeException, tooManyRequestsError]
    source: *braintree
  - of: [http]
    cause: lost response
    names: [ConnectionError, Error, RequestException, OSError, IOError, TransportError, RequestError, NetworkError, ReadError, RemoteProtocolError, ClientError,
      ClientConnectionError, ServerDisconnectedError, ConnectionClosedError, BotoCoreError, ConnectionFailed, EOFError, ECONNRESET, AxiosError, TypeError,
      IOException, ResourceAccessException, RestClientException, RuntimeException, ConnectionException, TransferException, GuzzleException]
    source: &http requests, adapters.py and exceptions.py. Classes of other HTTP clients are classified by their names
  - of: [http]
    cause: lost response
    names: [Timeout, Error, ReadTimeout, TimeoutError, TimeoutException, ReadTimeoutError, RequestException, OSError, IOError, TransportError, RequestError,
      BotoCoreError, ETIMEDOUT, ECONNABORTED, AxiosError, SocketTimeoutException, HttpTimeoutException, IOException, ResourceAccessException,
      RestClientException, RuntimeException, ConnectionException, TransferException, GuzzleException]
    source: *http
  - of: [http]
    cause: server error
    names: [HTTPError, Error, HTTPStatusError, RequestException, OSError, IOError, ClientError, ServerError, AxiosError, HttpServerErrorException,
      RestClientException, RuntimeException, ServerException, TransferException, GuzzleException, HttpRequestException]
    source: *http
  # A later step that fails also repeats the write. `of` has the methods that raise these errors.
  - of: [save, commit, execute, update, create]
    cause: other
    names: [DatabaseError, OperationalError, IntegrityError, SQLAlchemyError, ActiveRecordError, StatementInvalid, Deadlocked]
    source: PEP 249; rails/rails, activerecord/lib/active_record/errors.rb
  - of: [send_mail, sendmail, send_message]
    cause: other
    names: [SMTPException]
    source: Python 3.11, smtplib

# RFC 9110, section 15.6, and RFC 6585, section 4
statuses:
  server error: ["500", "502", "503", "504", InternalServerError, BadGateway, ServiceUnavailable, GatewayTimeout]
  rate limit: ["429", TooManyRequests]

jobs:
  # `max_retries` and `acks_late` alone retry nothing. With `acks_late`, `Reject(requeue=True)` does.
  # `autoretry_for` catches `Reject` like any other error. The `retry` of `apply_async` only repeats the publishing.
  # `eta` isn't harmless, because a broker delivers a task again if it waits for longer than the visibility timeout.
  - id: celery
    name: Celery
    languages: [python]
    marks: [task, shared_task, periodic_task, Task]
    methods: [run]
    errors: [autoretry_for]
    excluded: [dont_autoretry_for]
    retries: [max_retries]
    again: [retry]
    default_retries: 3
    unlimited: ["null"]
    stops: [Ignore]
    delays: [countdown, default_retry_delay]
    counters: [request.retries]
    enqueues: [delay, s, si]
    holders: {task: 0, shared_task: 0, periodic_task: 0, retry_kwargs: 0, apply_async: 2, signature: 2, set: 0, options: 0}
    evaluated: [acks_late, reject_on_worker_lost, base]
    harmless: [name, bind, queue, priority, routing_key, exchange, rate_limit, expires, ignore_result, trail,
      store_errors_even_if_ignored, track_started, send_events, serializer, compression, backend, typing, throws, abstract, shared, lazy, pydantic,
      retry_backoff, retry_backoff_max, retry_jitter, args, kwargs, task_id, shadow, headers, link, link_error, immutable,
      apply_async.retry, retry_policy, get, forget, on_success, on_retry, atomic, staticmethod, ABC]
    timeouts: [time_limit, soft_time_limit]
    after_timeout: [acks_on_timeout, acks_on_failure_or_timeout, TimeLimitExceeded]
    settings: [beat_*, result_*, "*url", "*ssl", broker_connection_*, broker_pool_*, accept_content, enable_utc, timezone, imports, include, worker_*log*,
      worker_concurrency, worker_prefetch_*, worker_max_*, worker_redirect_*, worker_send_task_events, task_default_*, task_create_missing_*, task_queue*,
      task_routes, task_annotations, "*eager*", task_send_sent_event, task_inherit_parent_priority, task_remote_tracebacks]
    source: celery 5.7, app/autoretry.py, app/base.py, app/defaults.py, app/task.py, worker/request.py
  - id: dramatiq
    name: Dramatiq
    languages: [python]
    marks: [actor, GenericActor]
    methods: [perform]
    by_default: true
    excluded: [throws]
    retries: [max_retries]
    unlimited: ["null"]
    vetoes: [retry_when]
    delays: [max_backoff]  # in milliseconds
    enqueues: [send, message]
    enqueues_with: [send_with_options, message_with_options]
    counters: [options.retries]
    holders: {actor: 0, send_with_options: 0, message_with_options: 0}
    harmless: [actor_name, queue_name, priority, broker, min_backoff, max_age, notify_shutdown, store_results, result_ttl, on_success,
      on_failure, on_retry_exhausted, pipe_ignore, args, kwargs, delay, abstract, get_result, atomic]
    timeouts: [time_limit]
    source: dramatiq 2.2.1, actor.py, middleware/
  - id: sidekiq
    name: Sidekiq
    languages: [ruby]
    marks: ["Sidekiq::Job", "Sidekiq::Worker"]
    methods: [perform]
    by_default: true
    retries: [retry, max_retries]
    deadlines: [retry_for]
    vetoes: [":kill", ":discard"]  # results of `sidekiq_retry_in`
    enqueues: [perform_async, perform_in, perform_at, perform_bulk]
    enqueues_with: [set, push, push_bulk]
    holders: &ruby_holders {sidekiq_options: 0, set: 0, push: 0, push_bulk: 0, included: 0, default_job_options: 0, default_worker_options: 0}
    evaluated: [sidekiq_retry_in]
    harmless: &ruby_harmless [queue, queue_as, priority, queue_with_priority, tags, backtrace, dead, pool, log_level, retry_queue, wait, wait_until,
      at, jitter, report, class, args, sidekiq_retries_exhausted, after_discard, log_arguments, enqueue_after_transaction_commit, private, protected,
      public, private_constant, attr_reader, attr_writer, attr_accessor, delegate, "ActiveSupport::Concern"]
    source: sidekiq/sidekiq, lib/sidekiq/job_retry.rb, job_util.rb, job.rb
  - id: active-job
    name: Active Job
    languages: [ruby]
    marks: ["ActiveJob::Base", ApplicationJob]
    methods: [perform]
    errors: [retry_on]
    excluded: [discard_on, rescue_from]
    attempts: [attempts]
    again: [retry_job]
    delays: [wait]
    default_retries: 4
    unlimited: [unlimited]
    counters: [executions]
    enqueues: [perform_later]
    holders: *ruby_holders
    harmless: *ruby_harmless
    source: rails/rails, activejob/lib/active_job/exceptions.rb, enqueuing.rb
  # A stalled job also runs again, but that takes a lost worker.
  - id: bullmq-jobs
    name: BullMQ
    languages: [javascript, typescript]
    marks: [Worker, WorkerHost]
    methods: [process]
    attempts: [attempts]
    unlimited: [Infinity]
    stops: [UnrecoverableError]
    ends: [discard]  # until version 6
    counters: [attemptsMade, attemptsStarted]
    caps: [maxStartedAttempts]  # of the worker
    holders: {Worker: 2, Processor: 1, Queue: 1, registerQueue: 0, forRoot: 0, defaultJobOptions: 0, add: 2, addBulk: 0, opts: 0}
    harmless: [name, data, connection, prefix, priority, delay, backoff, lifo, jobId, timestamp, deduplication, parent, removeOnComplete, removeOnFail,
      keepLogs, stackTraceLimit, sizeLimit, failParentOnFailure, continueParentOnFailure, ignoreDependencyOnFailure, removeDependencyOnFailure,
      concurrency, limiter, autorun, drainDelay, metrics, telemetry, streams, skipVersionCheck, useWorkerThreads, Injectable]
    source: bullmq 5.81 and 6.9, classes/job.js, queue.js, worker.js, interfaces/
  - id: laravel
    name: Laravel
    languages: [php]
    marks: [ShouldQueue, ShouldQueueAfterCommit]
    methods: [handle, __invoke]
    attempts: [tries, Tries]
    deadlines: [retryUntil, RetryFor]
    caps: [maxExceptions, MaxExceptions]
    excluded: [dontRetry]  # of the application's exception handler
    queues: [queue, Queue]
    unlimited: ["0"]
    again: [release]
    ends: [fail, delete]
    delays: [backoff, Backoff]
    vetoes: [FailOnException, ThrottlesExceptions, "->tries = "]
    counters: [self.attempts, job.attempts]
    enqueues: [dispatch, dispatchIf, dispatchUnless]
    harmless: [onQueue, connection, Connection, onConnection, delay, Delay, withoutDelay, afterCommit, beforeCommit, afterResponse, onGroup, messageGroup,
      failOnTimeout, FailOnTimeout, deleteWhenMissingModels, DeleteWhenMissingModels, WithoutRelations, DebounceFor, uniqueId, uniqueFor,
      UniqueFor, uniqueVia, CountCrashesAsExceptions, tags, displayName, failed, chain, Dispatchable, InteractsWithQueue, Queueable, SerializesModels,
      Batchable, ShouldBeUnique, ShouldBeUniqueUntilProcessing, ShouldBeEncrypted, Override]
    timeouts: [timeout, Timeout, retry_after]
    after_timeout: [maxExceptions]
    settings: [balance*, autoscal*, "*processes", maxtime, maxjobs, memory, nice, sleep, rest, force, block_for, after_commit, table, host, key, secret, prefix,
      suffix, region]
    source: laravel/framework 13.50, src/Illuminate/Queue/Queue.php, Worker.php, InteractsWithQueue.php, Attributes/, Middleware/FailOnException.php,
      Console/WorkCommand.php; Bus/Dispatcher.php, Queueable.php; Foundation/Exceptions/Handler.php; config/queue.php; laravel/horizon, src/SupervisorOptions.php
  - id: asynq
    name: Asynq
    languages: [go]
    marks: ["*asynq.Task"]
    by_default: true
    stops: [SkipRetry, RevokeTask]
    counters: [GetRetryCount]
    retries: [MaxRetry]
    holders: {NewTask: 2, Enqueue: 1, EnqueueContext: 2, BatchEnqueueContext: 2}
    harmless: [Queue, TaskID, Unique, ProcessAt, ProcessIn, Retention, Group, Header]
    timeouts: [Timeout, Deadline]
    source: hibiken/asynq, client.go, processor.go

wrappers:
  - id: tenacity
    name: Tenacity
    used: [tenacity]
    marks: [retry, Retrying, AsyncRetrying]
    errors: [retry, retry_if_exception_type, retry_if_exception]
    excluded: [retry_if_not_exception_type, retry_unless_exception_type]
    results: [retry_if_result, retry_if_not_result]
    attempts: [stop_after_attempt]
    counters: [attempt_number]
    source: tenacity 9.2.1, __init__.py
  - id: backoff
    name: backoff
    used: [import backoff, from backoff]
    marks: [on_exception]
    errors: ["1", exception]
    excluded: [giveup]
    attempts: [max_tries]
    source: backoff 2.2.1, _decorator.py
  - id: spring-retry
    name: Spring Retry
    used: ["@Retryable"]
    marks: [Retryable]
    application: "@SpringBootApplication"
    enabled_by: ["@EnableRetry", "@EnableResilientMethods"]
    errors: ["0", value, include, includes, retryFor, exceptionExpression, predicate]
    excluded: [exclude, excludes, noRetryFor]
    attempts: [maxAttempts, maxAttemptsExpression]
    retries: [maxRetries, maxRetriesString]
    counters: [getRetryCount]
    source: spring-projects/spring-retry, annotation/Retryable.java; Spring Framework 7, resilience/annotation/Retryable.java
  - id: retry-template
    name: Spring Retry
    used: [RetryTemplate]
    marks: [RetryTemplate]
    errors: [retryOn]
    excluded: [notRetryOn]
    attempts: [maxAttempts]
    vetoes: [.retryOn(, .notRetryOn(, RetryPolicy(, .customPolicy(]
    source: spring-projects/spring-retry, support/RetryTemplateBuilder.java
  - id: resilience4j
    name: Resilience4j
    used: [resilience4j.retry.annotation]
    marks: [Retry]
    vetoes: [retryException, retry-exception, ignoreException, ignore-exception]
    source: resilience4j/resilience4j, retry/RetryConfig.java
  - id: polly
    name: Polly
    used: [Polly, Policy.Handle, .Handle<, ResiliencePipeline]
    marks: [Retry, RetryForever, WaitAndRetry, WaitAndRetryForever, AddRetry]
    errors: [ShouldHandle, Handle, Or, HandleInner, OrInner]
    results: [HandleResult, OrResult]
    retries: ["0", retryCount, MaxRetryAttempts]
    source: App-vNext/Polly, src/Polly/Retry/RetrySyntax.cs, src/Polly.Core/Utils/DefaultPredicates.cs
  - id: laravel-retry
    name: "`retry()`"
    used: ["<?php"]
    marks: [retry]
    errors: ["3", when]
    attempts: ["0", times]
    source: laravel/framework, src/Illuminate/Support/helpers.php
  - id: p-retry
    name: p-retry
    used: [p-retry]
    marks: [pRetry, retry]
    errors: [shouldRetry]
    retries: [retries]
    stops: [AbortError]
    source: p-retry 7.1.1, index.js
  - id: async-retry
    name: async-retry
    used: [async-retry]
    marks: [retry, asyncRetry]
    retries: [retries]
    vetoes: [bail(]
    source: async-retry 1.3.3, lib/index.js
  - id: retriable
    name: Retriable
    used: [Retriable.]
    marks: [retriable]
    errors: ["on", retry_if]
    attempts: [tries]
    source: kamui/retriable, lib/retriable/config.rb
  - id: go-backoff
    name: backoff
    used: [cenkalti/backoff]
    marks: [Retry, RetryNotify, RetryWithData, RetryNotifyWithData, RetryNotifyWithTimer, RetryNotifyWithTimerAndData]
    stops: [Permanent]
    source: cenkalti/backoff, retry.go
  - id: retry-go
    name: retry-go
    used: [avast/retry-go]
    marks: [retry]
    errors: [RetryIf]
    attempts: [Attempts]
    stops: [Unrecoverable]
    source: avast/retry-go, options.go
