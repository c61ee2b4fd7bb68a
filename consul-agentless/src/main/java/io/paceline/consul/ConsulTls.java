package io.paceline.consul;

import static java.util.Objects.requireNonNull;

import io.paceline.tls.PemTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Keys and trust from the PEM files that {@code consul tls} writes, for {@link
 * ConsulConfig.Builder#tls}. Host names are always verified. New connections use replaced files
 * within a second; while these are incomplete or invalid, the previous ones stay in use.
 */
public final class ConsulTls {
  /** A certificate, optionally with its chain, and its private key. */
  private record ClientCertificate(Path certificates, Path key) {}

  private final Optional<Path> ca;
  private final Optional<ClientCertificate> client;

  private ConsulTls(Builder builder) {
    ca = builder.ca;
    client = builder.client;
  }

  /** A builder with the JVM's authorities and no client certificate. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.ca = ca;
    builder.client = client;
    return builder;
  }

  /**
   * Reads the files.
   *
   * @throws IOException naming the file that is unreadable or invalid
   */
  public SSLContext context() throws IOException {
    Path trusted = ca.orElse(null);
    PemTls files =
        client.isEmpty()
            ? PemTls.client(trusted)
            : PemTls.mutual(trusted, client.get().certificates(), client.get().key());
    return files.context();
  }

  /** Collects the files. Not thread-safe. */
  public static final class Builder {
    private Optional<Path> ca = Optional.empty();
    private Optional<ClientCertificate> client = Optional.empty();

    private Builder() {}

    /**
     * The authorities to trust, one or more certificates (Consul: {@code ca_file}). Default: the
     * JVM's.
     */
    public Builder ca(Path file) {
      ca = Optional.of(file);
      return this;
    }

    /**
     * The certificate, optionally with its chain, and its private key, for servers with {@code
     * verify_incoming}. Default: none.
     */
    public Builder clientCertificate(Path certificates, Path key) {
      client =
          Optional.of(
              new ClientCertificate(
                  requireNonNull(certificates, "certificates"), requireNonNull(key, "key")));
      return this;
    }

    /** The settings. No file is read before {@link ConsulTls#context}. */
    public ConsulTls build() {
      return new ConsulTls(this);
    }
  }
}
