package io.paceline.gossip.transport;

import io.paceline.gossip.cluster.Metric;
import io.paceline.tls.PemTls;
import java.util.List;
import java.util.Map;

/** The expiry of certificates as metrics, under one name for all their uses. */
public final class CertificateMetrics {
  private CertificateMetrics() {}

  /** One gauge for the own certificate and one for the CA, as far as there are such files. */
  public static List<Metric> of(String use, PemTls files) {
    return files.expiries().entrySet().stream()
        .map(
            each ->
                Metric.of(
                    "paceline.tls.expiry.timestamp.seconds",
                    Map.of("use", use, "certificate", each.getKey()),
                    Metric.Kind.GAUGE,
                    each.getValue().getEpochSecond()))
        .toList();
  }
}
