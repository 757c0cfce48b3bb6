package io.vicinal.server.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.vicinal.core.access.ApiKey;
import io.vicinal.server.audit.Refusal;
import java.util.List;
import java.util.function.Supplier;

/** Refusals, the expiry of keys, and the health of the audit log. Thread safe. */
public final class AccessMetrics {
  private final Counter refusals;
  private final Counter formerSecrets;
  private final Counter delays;
  private final Counter auditFailures;

  AccessMetrics(PrometheusRegistry registry, Supplier<List<ApiKey>> keys) {
    refusals =
        Counter.builder()
            .name("vicinal_access_refusals_total")
            .help("Requests that were denied access.")
            .labelNames("reason")
            .register(registry);
    for (Refusal reason : Refusal.values()) {
      refusals.initLabelValues(reason.label());
    }
    formerSecrets =
        Counter.builder()
            .name("vicinal_api_key_former_secret_requests_total")
            .help("Requests and batches with a secret from before a rotation.")
            .labelNames("key")
            .register(registry);
    delays =
        Counter.builder()
            .name("vicinal_rate_limit_delay_seconds_total")
            .help("Time for which rate limits held back batches of streams.")
            .register(registry);
    auditFailures =
        Counter.builder()
            .name("vicinal_audit_write_failures_total")
            .help("Lines that could not be written to the audit log.")
            .register(registry);
    GaugeWithCallback.builder()
        .name("vicinal_api_key_expiry_timestamp_seconds")
        .help("When an API key expires, in seconds since 1970.")
        .labelNames("key")
        .callback(gauge -> keys.get().forEach(key -> reportExpiry(key, gauge)))
        .register(registry);
  }

  private static void reportExpiry(ApiKey key, GaugeWithCallback.Callback gauge) {
    key.limits().expiresAt().ifPresent(end -> gauge.call(end.toEpochMilli() / 1e3, key.name()));
  }

  /** Counts a refusal. */
  public void refused(Refusal reason) {
    refusals.labelValues(reason.label()).inc();
  }

  /** Counts a request of a client that has yet to switch to the key's new secret. */
  public void usedFormerSecret(String key) {
    formerSecrets.labelValues(key).inc();
  }

  /** Counts the wait of a batch. */
  public void delayed(long nanos) {
    delays.inc(nanos / 1e9);
  }

  /** Counts a line that the audit log lacks. */
  public void auditFailed() {
    auditFailures.inc();
  }
}
