package io.paceline.wan.transport;

import io.paceline.common.tls.PemTls;
import io.paceline.wan.config.WanConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Holds a gateway candidate's TLS files and checks whether peers would accept its certificate.
 * Thread-safe.
 *
 * @param name the DNS name that the certificate must contain, if name verification is enabled
 */
public record WanTls(PemTls files, Optional<String> name) {
  /**
   * Reads the TLS files, if any are configured. An expired or not-yet-valid certificate does not
   * prevent startup, because the node is still needed in its pool and the certificate can be
   * renewed without a restart.
   *
   * @throws IOException if the files are unusable or the certificate is unsuitable for WAN links
   */
  public static Optional<WanTls> read(WanConfig config, String datacenter) throws IOException {
    if (config.caFile().isEmpty()) {
      return Optional.empty();
    }
    PemTls files =
        PemTls.mutual(
            config.caFile().get(),
            config.certificateFile().orElseThrow(),
            config.keyFile().orElseThrow());
    Optional<String> name =
        Optional.of(WanConfig.certificateName(datacenter)).filter(any -> config.verifyNames());
    Optional<String> unfit = files.unfitness(name);
    if (unfit.isPresent()) {
      throw new IOException(rejected(unfit.get()));
    }
    return Optional.of(new WanTls(files, name));
  }

  /** Returns the reason why peers would reject the current certificate, if any. */
  Optional<String> problem(Instant now) {
    return files.invalidDates(now).or(() -> files.unfitness(name)).map(WanTls::rejected);
  }

  private static String rejected(String reason) {
    return "cannot link to other datacenters: " + reason;
  }
}
