sources: ["*.java", "*.kt", "*.scala", "*.groovy"]
programs: [java]
drivers:
  postgresql: [postgresql, quarkus-jdbc-postgresql, r2dbc-postgresql]
  mysql: [mysql-connector-j*, mariadb-java-client, quarkus-jdbc-mysql, quarkus-jdbc-mariadb]
  sql-server: [mssql-jdbc, quarkus-jdbc-mssql]
  oracle: [ojdbc*]
graceful: [java]
slow: [spring-boot-starter*]
slow_commands: [java]
deep_paths: [/actuator/health, /q/health, /q/health/ready]
deep_switches: [management.health.db.enabled, management.health.defaults.enabled, quarkus.datasource.health.enabled]

libraries:
  - id: spring-boot-tomcat
    name: Tomcat
    packages: [spring-boot-starter-web, spring-boot-starter-webmvc, springdoc-openapi-starter-webmvc-*]
    unless: [spring-boot-starter-jetty, spring-boot-starter-undertow]
    version_of: [spring-boot-starter-parent, org.springframework.boot]
    reads: [properties]
    when: [{spring.main.web-application-type: servlet}]
    veto_words: [WebServerFactoryCustomizer, TomcatConnectorCustomizer, TomcatServletWebServerFactory, WebApplicationType]
    common: [queue]
    settings:
      - {keys: [spring.main.web-application-type], default: servlet}
      - {keys: [spring.threads.virtual.enabled], default: false}
      - {gives: threads, keys: [server.tomcat.threads.max, server.tomcat.max-threads], default: 200, when: [{spring.threads.virtual.enabled: "false"}]}
      - {gives: idle_timeout, keys: [server.tomcat.keep-alive-timeout, server.tomcat.connection-timeout], unit: ms, default: 60000}
      - {gives: queue.depth, keys: [server.tomcat.max-connections], defaults: [{versions: "<2.3"}, {versions: ">=2.3", value: 8192}]}
      - {gives: deploy.shutdown, keys: [spring.lifecycle.timeout-per-shutdown-phase], unit: ms}
    source: spring-projects/spring-boot@00b5668, ServerProperties.java; apache/tomcat@008983a, coyote/http11/Constants.java

  - id: spring-boot-jetty
    name: Jetty
    packages: [spring-boot-starter-jetty]
    reads: [properties]
    settings:
      - {gives: threads, keys: [server.jetty.threads.max]}
      - {gives: idle_timeout, keys: [server.jetty.connection-idle-timeout], unit: ms}
    source: Spring Boot, properties `server.jetty` (an excerpt)

  - id: hikaricp
    name: HikariCP
    packages: [spring-boot-starter-data-jpa, spring-boot-starter-jdbc, spring-boot-starter-data-jdbc, spring-boot-starter-jooq, mybatis-spring-boot-starter]
    unless: [druid*, tomcat-jdbc]
    calls: store
    reads: [properties]
    when: [{spring.datasource.type: "*HikariDataSource"}]
    veto_words: [HikariConfig, HikariDataSource, DataSourceBuilder]
    settings:
      - {keys: [spring.datasource.type], default: HikariDataSource}
      - {gives: address, keys: [spring.datasource.hikari.jdbc-url, spring.datasource.url], unit: word}
      - {gives: calls.pool.size, keys: [spring.datasource.hikari.maximum-pool-size], default: 10}
      # Without this key the pool is full from the start.
      - {gives: calls.pool.opens, keys: [spring.datasource.hikari.minimum-idle], words: {all: at-once}, default: all}
      - {gives: calls.pool.acquire_timeout, keys: [spring.datasource.hikari.connection-timeout], unit: ms, default: 30000}
      - {gives: calls.connections.lifetime, keys: [spring.datasource.hikari.max-lifetime], unit: ms}
    source: brettwooldridge/HikariCP@604d7d5, HikariConfig.java

  - id: hikaricp-in-source
    name: HikariCP
    used: [HikariConfig(, HikariDataSource(]
    calls: store
    reads: [source]
    settings:
      - {gives: calls.pool.size, keys: [setMaximumPoolSize, maximumPoolSize]}
    source: brettwooldridge/HikariCP@604d7d5, HikariConfig.java

  - id: r2dbc-pool
    name: R2DBC
    packages: [spring-boot-starter-data-r2dbc, spring-boot-starter-r2dbc]
    calls: store
    reads: [properties]
    opens: on-demand
    settings:
      - {gives: address, keys: [spring.r2dbc.url], unit: word}
      - {gives: calls.pool.size, keys: [spring.r2dbc.pool.max-size]}
      - {gives: calls.pool.acquire_timeout, keys: [spring.r2dbc.pool.max-acquire-time], unit: ms}
    source: Spring Boot, properties `spring.r2dbc.pool` (as applications set them)

  - id: quarkus-agroal
    name: Agroal
    packages: [quarkus-agroal, quarkus-jdbc-*]
    calls: store
    reads: [properties]
    opens: on-demand
    settings:
      - {gives: address, keys: [quarkus.datasource.jdbc.url], unit: word}
      # It was 20 at the commit below, and later releases may have more.
      - {gives: calls.pool.size, keys: [quarkus.datasource.jdbc.max-size], defaults: [{versions: "<3", value: 20}, {versions: ">=3"}]}
      - {gives: calls.pool.acquire_timeout, keys: [quarkus.datasource.jdbc.acquisition-timeout], unit: s, default: 5}
    source: quarkusio/quarkus@075d196, DataSourceJdbcRuntimeConfig.java

  - id: pgjdbc
    name: pgJDBC
    packages: [postgresql]
    unless: [r2dbc-postgresql, vertx-pg-client, quarkus-reactive-pg-client]   # then it only runs the migrations
    calls: store
    stores: [postgresql]
    reads: [visible-address, properties]
    veto_words: [ocketTimeout, ueryTimeout, NetworkTimeout]
    common: [calls.timeout]
    settings:
      - {gives: address, keys: [spring.datasource.url, quarkus.datasource.jdbc.url], unit: word}
      - {gives: calls.timeout, keys: [socketTimeout, spring.datasource.hikari.data-source-properties.socketTimeout], unit: s, default: none}
    source: postgresql-42.7.13.jar, PGProperty

  - id: spring-cloud-gateway
    name: Spring Cloud Gateway
    packages: [spring-cloud-starter-gateway, spring-cloud-starter-gateway-server-webflux]
    calls: gateway
    reads: [route, properties]
    veto_words: [HttpClientCustomizer]
    settings:
      - {keys: [Retry], default: false}
      - gives: calls.timeout
        keys: [spring.cloud.gateway.httpclient.response-timeout, spring.cloud.gateway.server.webflux.httpclient.response-timeout, metadata.response-timeout]
        unit: ms
        default: none
      - {gives: calls.retries.attempts, keys: [retries], unit: retries, default: 3, when: &retried [{Retry: "true"}]}
      - {gives: calls.access, keys: [methods], words: {"*POST*": write, "*PATCH*": write}, when: *retried}
      - {gives: calls.retries.backoff, keys: [backoff.firstBackoff], words: {none: none, "*": exponential}, default: none, when: *retried}
      - {gives: calls.retries.base, keys: [backoff.firstBackoff], unit: ms, when: *retried}
      - {gives: calls.retries.max, keys: [backoff.maxBackoff], unit: ms, when: *retried}
      - {gives: calls.retries.on, keys: [series, exceptions], unit: words, words: {server: 5xx, timeout: timeout, reset: reset}, default: server timeout reset, when: *retried}
    source: spring-cloud/spring-cloud-gateway@5227205, RetryGatewayFilterFactory.java, HttpClientProperties.java

  # The handlers of a Feign client follow from the inside outwards: each repeats those before it.
  - id: spring-cloud-loadbalancer
    name: Spring Cloud LoadBalancer
    packages: [spring-retry]
    unless: [spring-cloud-starter-netflix-ribbon]
    used: ["@FeignClient"]
    calls: feign
    reads: [properties, route]
    writes: &posts ["@PostMapping", "@PatchMapping", RequestMethod.POST, RequestMethod.PATCH]
    when: [{url: "", spring.cloud.loadbalancer.retry.enabled: "true"}]
    veto_words: [LoadBalancedRetry]
    settings:
      - {name: url, gives: address, keys: ["spring.cloud.openfeign.client.config.{name}.url", url], unit: word}
      - {keys: [spring.cloud.loadbalancer.retry.enabled], default: true}
      - {gives: calls.retries.attempts, keys: [spring.cloud.loadbalancer.retry.max-retries-on-next-service-instance], unit: retries, default: 1}
      - {gives: calls.access, keys: [spring.cloud.loadbalancer.retry.retry-on-all-operations], words: {"true": write}}
    source: spring-cloud/spring-cloud-commons, LoadBalancerProperties.java (an excerpt)

  - id: spring-cloud-openfeign
    name: OpenFeign
    packages: [spring-cloud-starter-openfeign]
    used: ["@FeignClient"]
    calls: feign
    writes: *posts
    reads: [properties, route]
    settings:
      - {gives: address, keys: ["spring.cloud.openfeign.client.config.{name}.url", url], unit: word}
      - gives: calls.timeout
        keys:
          - "spring.cloud.openfeign.client.config.{name}.read-timeout"
          - "feign.client.config.{name}.read-timeout"
          - spring.cloud.openfeign.client.config.default.read-timeout
          - feign.client.config.default.read-timeout
        unit: ms
        default: 60000
        veto_words: [Request.Options, TimeLimiter]
      # The starter has no retries. A retryer repeats each method after an error of the network.
      - gives: calls.retries.attempts
        name: retryer
        keys: &retryer
          - "spring.cloud.openfeign.client.config.{name}.retryer"
          - "feign.client.config.{name}.retryer"
          - spring.cloud.openfeign.client.config.default.retryer
          - feign.client.config.default.retryer
          - retryer
        unit: count
        words: {"*Retryer?Default": 5, "*.DefaultRetryer": 5}
      - {gives: calls.retries.backoff, keys: *retryer, words: {"*": exponential}}
      - {gives: calls.access, keys: *retryer, words: {"*": write}}
    source: spring-cloud/spring-cloud-openfeign@6a0b6f2, FeignClientProperties.java; OpenFeign/feign@4b7c1eb, Request.java

  - id: spring-cloud-openfeign-pool
    name: OpenFeign
    packages: [feign-hc5, feign-httpclient]
    used: ["@FeignClient"]
    calls: feign
    reads: [properties, route]
    veto_words: [HttpClients., HttpClientBuilder, ConnectionManager, OkHttpClient]
    common: [calls.pool]
    settings:
      - {gives: address, keys: ["spring.cloud.openfeign.client.config.{name}.url", url], unit: word}
      - {gives: calls.pool.size, keys: [spring.cloud.openfeign.httpclient.max-connections-per-route, feign.httpclient.max-connections-per-route], default: 50}
    source: spring-cloud/spring-cloud-openfeign@6a0b6f2, FeignHttpClientProperties.java

  # Unlike the starter of Spring, Feign itself retries each method after an error of the network.
  - id: feign
    name: Feign
    packages: [feign-core]
    unless: [spring-cloud-starter-openfeign]
    used: [Feign.builder(]
    calls: named
    reads: [source]
    writes: ['@RequestLine("POST', '@RequestLine("PATCH']
    settings:
      - {gives: calls.retries.attempts, keys: [retryer], default: 5}
      - {gives: calls.retries.backoff, keys: [retryer], words: {usual: exponential}, default: usual}
      - {gives: calls.retries.base, keys: [retryer], unit: ms, default: 100}
      - {gives: calls.access, keys: [retryer], words: {usual: write}, default: usual}
      - {gives: calls.timeout, name: Request.Options, unit: s, default: 60, veto_words: [Options(]}
    source: OpenFeign/feign@4b7c1eb, BaseBuilder.java, DefaultRetryer.java

  - id: resilience4j-retry
    name: Resilience4j
    packages: &resilience4j [resilience4j-spring-boot*, spring-cloud-starter-circuitbreaker-*resilience4j]
    used: ["@Retry("]
    constructors: ["@Retry"]
    calls: annotated
    reads: [properties]
    writes: *posts
    when: [{base-config: default}]
    veto_words: [RetryConfig]
    settings:
      - {name: base-config, keys: ["resilience4j.retry.instances.{name}.base-config"], default: default}
      - {gives: calls.retries.attempts, keys: ["resilience4j.retry.instances.{name}.max-attempts", resilience4j.retry.configs.default.max-attempts], default: 3}
      - {gives: calls.retries.base, keys: ["resilience4j.retry.instances.{name}.wait-duration", resilience4j.retry.configs.default.wait-duration], unit: ms, default: 500}
      - gives: calls.retries.backoff
        keys: ["resilience4j.retry.instances.{name}.enable-exponential-backoff", resilience4j.retry.configs.default.enable-exponential-backoff]
        words: {"true": exponential, "false": fixed}
        default: false
      # A list of exceptions may leave out timeouts.
      - {name: exceptions, keys: ["resilience4j.retry.instances.{name}.retry-exceptions", "resilience4j.retry.instances.{name}.retry-exception-predicate", resilience4j.retry.configs.default.retry-exceptions], default: all}
      - {gives: calls.access, name: all methods, unit: word, default: write, when: [{exceptions: all}]}
    source: resilience4j/resilience4j@af9e7c9, RetryConfig

  - id: spring-retry
    name: Spring Retry
    used: ["@EnableRetry"]
    constructors: ["@Retryable"]
    calls: annotated
    reads: [route]
    writes: *posts
    # Other exceptions, such as those of a lost lock, are no failures of the call.
    when: [{exceptions: all}, {exceptions: "Exception*"}, {exceptions: "RuntimeException*"}, {exceptions: "RetryableException*"}, {exceptions: "FeignException*"}]
    settings:
      - {gives: calls.retries.attempts, keys: [maxAttemptsExpression, maxAttempts], name: maxAttempts, default: 3}
      - {name: exceptions, keys: [interceptor, exceptionExpression, retryFor, value, include], default: all}
      - {gives: calls.access, name: all methods, unit: word, default: write}
    source: spring-projects/spring-retry, annotation/Retryable.java (an excerpt)

  - id: resilience4j-breaker
    name: Resilience4j
    packages: *resilience4j
    used: ["@CircuitBreaker"]
    constructors: ["@CircuitBreaker"]
    calls: annotated
    reads: [properties]
    when: [{base-config: default}]
    veto_words: [CircuitBreakerConfig]
    settings:
      - {name: base-config, keys: ["resilience4j.circuitbreaker.instances.{name}.base-config"], default: default}
      - {gives: calls.circuit_breaker.error_rate, keys: ["resilience4j.circuitbreaker.instances.{name}.failure-rate-threshold", resilience4j.circuitbreaker.configs.default.failure-rate-threshold], unit: "%", default: 50}
      - {gives: calls.circuit_breaker.min_calls, keys: ["resilience4j.circuitbreaker.instances.{name}.minimum-number-of-calls", resilience4j.circuitbreaker.configs.default.minimum-number-of-calls], default: 100}
      - {gives: calls.circuit_breaker.half_open_after, keys: ["resilience4j.circuitbreaker.instances.{name}.wait-duration-in-open-state", resilience4j.circuitbreaker.configs.default.wait-duration-in-open-state], unit: ms, default: 60000}
    source: resilience4j/resilience4j@af9e7c9, CircuitBreakerConfig

  - id: resilience4j-time-limiter
    name: Resilience4j
    packages: *resilience4j
    used: ["@TimeLimiter"]
    constructors: ["@TimeLimiter"]
    calls: annotated
    reads: [properties]
    when: [{base-config: default}]
    veto_words: [TimeLimiterConfig]
    settings:
      - {name: base-config, keys: ["resilience4j.timelimiter.instances.{name}.base-config"], default: default}
      - {gives: calls.timeout, keys: ["resilience4j.timelimiter.instances.{name}.timeout-duration", resilience4j.timelimiter.configs.default.timeout-duration], unit: ms, default: 1000}
    source: resilience4j/resilience4j@af9e7c9, TimeLimiterConfig

  - id: resilience4j-bulkhead
    name: Resilience4j
    packages: *resilience4j
    used: ["@Bulkhead"]
    constructors: ["@Bulkhead"]
    calls: annotated
    reads: [properties]
    when: [{base-config: default}]
    veto_words: [BulkheadConfig, THREADPOOL]
    settings:
      - {name: base-config, keys: ["resilience4j.bulkhead.instances.{name}.base-config"], default: default}
      - {gives: calls.bulkhead.max_concurrent, keys: ["resilience4j.bulkhead.instances.{name}.max-concurrent-calls", resilience4j.bulkhead.configs.default.max-concurrent-calls], default: 25}
    source: resilience4j/resilience4j@af9e7c9, BulkheadConfig

  - id: quarkus-rest-client
    name: the REST client of Quarkus
    packages: [quarkus-rest-client*]
    used: ["@RegisterRestClient"]
    calls: feign
    reads: [properties, route]
    veto_words: ["@Timeout", readTimeout]
    settings:
      - {gives: address, keys: ["quarkus.rest-client.{name}.url", "{name}/mp-rest/url", baseUri], unit: word}
      - {gives: calls.timeout, keys: ["quarkus.rest-client.{name}.read-timeout", quarkus.rest-client.read-timeout], unit: ms, default: 30000}
    source: Quarkus, configuration reference (an excerpt)

  - id: spring-kafka
    name: Spring for Apache Kafka
    packages: [spring-kafka, spring-boot-starter-kafka]
    used: ["@KafkaListener"]
    calls: topics
    stores: [kafka]
    version_of: [spring-kafka, spring-boot-starter-parent, org.springframework.boot]
    reads: [properties]
    subscribes: ["@KafkaListener"]
    veto_words: [ConsumerFactory]
    common: [consumes.max_deliveries]
    settings:
      - {gives: consumes.batch, keys: [spring.kafka.consumer.max-poll-records, spring.kafka.consumer.properties.max.poll.records], default: 500}
      - {gives: consumes.lease, keys: [spring.kafka.consumer.properties.max.poll.interval.ms, spring.kafka.properties.max.poll.interval.ms], unit: ms, default: 300000}
      - {gives: consumes.group, keys: [spring.kafka.consumer.group-id], unit: word}
      - {gives: consumes.threads, keys: [spring.kafka.listener.concurrency]}
      # Without a wait; then the record is skipped. It holds from 2.5 on, of Spring Boot too.
      - {gives: consumes.max_deliveries, keys: [DefaultErrorHandler], defaults: [{versions: "<2.5"}, {versions: ">=2.5", value: 10}], veto_words: [ErrorHandler, errorHandler, RetryableTopic, RetryTopicConfiguration, AfterRollbackProcessor]}
      - {gives: consumes.commit, keys: [spring.kafka.consumer.enable-auto-commit], words: {"false": after-work}, defaults: [{versions: "<2.5"}, {versions: ">=2.5", value: false}], veto_words: ["@Async", Acknowledgment]}
    source: spring-projects/spring-kafka@3f3cf7d, ContainerProperties, SeekUtils, reference documentation

  - id: spring-kafka-producer
    name: Spring for Apache Kafka
    packages: [spring-kafka, spring-boot-starter-kafka]
    used: ["KafkaTemplate<"]
    calls: topics
    stores: [kafka]
    version_of: [spring-kafka, spring-boot-starter-parent, org.springframework.boot]
    veto_words: [ProducerFactory]
    reads: [properties]
    subscribes: [send]
    settings:
      - {gives: publishes.acks, keys: [spring.kafka.producer.acks, spring.kafka.producer.properties.acks, spring.kafka.properties.acks], words: &acks {"0": none, "1": leader, "-1": all, all: all}, defaults: [{versions: "<3"}, {versions: ">=3", value: all}]}
    source: Spring Boot, KafkaProperties; Apache Kafka, notable changes in 3.0.0

  - id: kafka-clients
    name: the Kafka client
    packages: [kafka-clients]
    used: [new KafkaConsumer]
    calls: topics
    stores: [kafka]
    reads: [source]
    subscribes: [subscribe]
    veto_words: [.load(]
    settings:
      - {gives: consumes.batch, keys: [max.poll.records, MAX_POLL_RECORDS_CONFIG], default: 500}
      - {gives: consumes.lease, keys: [max.poll.interval.ms, MAX_POLL_INTERVAL_MS_CONFIG], unit: ms, default: 300000}
    source: Apache Kafka, ConsumerConfig.java (an excerpt)

  - id: kafka-clients-producer
    name: the Kafka client
    packages: [kafka-clients]
    used: [new KafkaProducer]
    calls: topics
    stores: [kafka]
    reads: [source]
    subscribes: [ProducerRecord]
    veto_words: [.load(]
    settings:
      - {gives: publishes.acks, keys: [acks, ACKS_CONFIG], words: *acks, defaults: [{versions: "<3", value: 1}, {versions: ">=3", value: all}]}
    source: Apache Kafka, notable changes in 3.0.0

  - id: okhttp
    name: OkHttp
    packages: [okhttp]
    used: [OkHttpClient]
    calls: named
    reads: [source]
    settings:
      - {gives: calls.timeout, keys: [callTimeout, readTimeout], unit: ms, default: 10000}
      - {keys: [retryOnConnectionFailure], default: true}
      # Otherwise it repeats a request that met a closed connection.
      - {gives: calls.connections.idle_timeout, keys: [ConnectionPool], unit: s, default: 300, when: [{retryOnConnectionFailure: "false"}]}
    source: square/okhttp@1682d9b, OkHttpClient.kt, ConnectionPool.kt

  - id: apache-httpclient
    name: Apache HttpClient
    packages: [httpclient5, httpclient]
    used: [HttpClients., HttpClientBuilder]
    calls: named
    reads: [source]
    common: [calls.retries, calls.connections]
    settings:
      - {gives: calls.pool.size, keys: [setMaxConnPerRoute, setDefaultMaxPerRoute], defaults: [{versions: "<5", value: 2}, {versions: ">=5", value: 5}], veto_words: [MaxPerRoute, MaxConnPerRoute, useSystemProperties, createSystem]}
      - {gives: calls.timeout, keys: [setSocketTimeout, setResponseTimeout], unit: ms, defaults: [{versions: "<5", value: none}, {versions: ">=5"}]}
      - {gives: calls.pool.acquire_timeout, keys: [setConnectionRequestTimeout], unit: ms, defaults: [{versions: "<5", value: none}, {versions: ">=5", value: 180000}]}
      # No timeout is repeated, and no POST that was sent and got no answer.
      - {gives: calls.retries.attempts, keys: [setRetryStrategy, setRetryHandler], unit: retries, defaults: [{versions: "<5", value: 3}, {versions: ">=5", value: 1}], veto_words: [disableAutomaticRetries, createMinimal]}
      - {gives: calls.retries.on, unit: words, words: {reset: reset, "429": "429", "503": 5xx}, defaults: [{versions: "<5", value: reset}, {versions: ">=5", value: reset 429 503}]}
      - {gives: calls.retries.backoff, unit: word, defaults: [{versions: "<5", value: none}, {versions: ">=5", value: fixed}]}
      - {gives: calls.retries.base, unit: s, defaults: [{versions: "<5"}, {versions: ">=5", value: 1}]}
      - {gives: calls.connections.idle_timeout, keys: [setConnectionKeepAlive], unit: ms, defaults: [{versions: "<5"}, {versions: ">=5", value: 180000}], veto_words: [evictIdleConnections, KeepAliveStrategy, TimeToLive]}
    source: httpclient-4.5.14.jar; apache/httpcomponents-client@86c313b, PoolingHttpClientConnectionManager, DefaultHttpRequestRetryStrategy, RequestConfig

  - id: aws-sdk-java
    name: the AWS SDK
    version_of: [s3, s3-*]
    used: [software.amazon.awssdk]
    calls: store
    stores: [s3]
    reads: [source, variables]
    veto_words: [retryPolicy, retryStrategy, RetryMode, defaultsMode]
    common: [calls.retries]
    settings:
      - &mode {variables: [AWS_RETRY_MODE], default: legacy}
      - &retries {gives: calls.retries.attempts, keys: [numRetries], unit: retries}
      - {gives: calls.retries.attempts, variables: [AWS_MAX_ATTEMPTS]}
      - &backoff {gives: calls.retries.backoff, unit: word, default: exponential}
      - &jitter {gives: calls.retries.jitter, unit: word, default: full}
      # From 2.44 on a variable, and later the release, chooses the new default.
      - {gives: calls.retries.attempts, keys: [retryStrategy], defaults: [{versions: ">=2", value: 4}, {versions: ">=2.44", value: 3}], when: [{AWS_RETRY_MODE: legacy}]}
    source: aws/aws-sdk-java-v2, SdkDefaultRetrySetting.java, pull request 6925

  - id: aws-sdk-java-dynamodb
    name: the AWS SDK
    version_of: [dynamodb, dynamodb-*]
    used: [software.amazon.awssdk]
    calls: store
    stores: [dynamodb]
    reads: [source, variables]
    veto_words: [retryPolicy, retryStrategy, RetryMode, defaultsMode]
    common: [calls.retries]
    settings:
      - *mode
      - *retries
      - *backoff
      - *jitter
      - {gives: calls.retries.attempts, keys: [retryStrategy], defaults: [{versions: ">=2", value: 9}, {versions: ">=2.44", value: 4}], when: [{AWS_RETRY_MODE: legacy}]}
    source: aws/aws-sdk-java-v2, DynamoDbRetryPolicy.java, pull request 6925
