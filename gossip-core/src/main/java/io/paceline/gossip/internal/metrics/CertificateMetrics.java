package io.paceline.gossip.internal.metrics;

import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;

import io.paceline.common.internal.tls.PemTls;
import io.paceline.gossip.cluster.Metric;
import java.util.List;

/** Exposes certificate expiry times, using the same metric name for every kind of certificate. */
public final class CertificateMetrics {
  private static final MetricFamily EXPIRY =
      gauge("paceline.tls.expiry.timestamp.seconds", "When the certificate expires, in Unix time.")
          .tag("use", "http", "consul", "agent")
          .tag("certificate", "own", "ca");

  private CertificateMetrics() {}

  /**
   * Returns one gauge for this process's certificate and one for the CA, if those files are
   * configured.
   */
  public static List<Metric> of(String use, PemTls files) {
    return files.expiries().entrySet().stream()
        .map(each -> EXPIRY.of(each.getValue().getEpochSecond(), use, each.getKey()))
        .toList();
  }
}
