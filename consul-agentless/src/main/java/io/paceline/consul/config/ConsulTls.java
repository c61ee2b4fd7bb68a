package io.paceline.consul.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.tls.PemTls;
import io.paceline.consul.settings.ClientConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Loads the PEM files that {@code consul tls} writes into a context for {@link
 * ClientConfig.Builder#tls}. Host names are always verified.
 *
 * <p>If the files are replaced, new connections use them within a second. While the new files are
 * incomplete or invalid, the previous ones stay in use.
 */
@AutoValue
public abstract class ConsulTls {
  ConsulTls() {}

  /** Returns a builder that trusts the JVM's authorities and has no client certificate. */
  public static Builder builder() {
    return new AutoValue_ConsulTls.Builder();
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#caFile}. */
  public abstract Optional<Path> caFile();

  /** See {@link Builder#certificateFile}. */
  public abstract Optional<Path> certificateFile();

  /** See {@link Builder#keyFile}. */
  public abstract Optional<Path> keyFile();

  /**
   * Reads the files and returns a TLS context that uses them.
   *
   * @throws IOException if a file is unreadable or invalid
   */
  public SSLContext context() throws IOException {
    Path trusted = caFile().orElse(null);
    PemTls files =
        certificateFile().isEmpty()
            ? PemTls.client(trusted)
            : PemTls.mutual(trusted, certificateFile().orElseThrow(), keyFile().orElseThrow());
    return files.context();
  }

  /** A builder for {@link ConsulTls}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the file with the certificates of the trusted authorities (Consul: {@code ca_file}).
     * Default: the JVM's trust store.
     */
    public abstract Builder caFile(Path value);

    /**
     * Sets the file with the client's certificate, optionally with its chain, for servers with
     * {@code verify_incoming} (Consul: {@code cert_file}). Default: none.
     */
    public abstract Builder certificateFile(Path value);

    /** Sets the file with the client's private key (Consul: {@code key_file}). Default: none. */
    public abstract Builder keyFile(Path value);

    abstract ConsulTls autoBuild();

    /**
     * Builds the settings. The files are not read until {@link ConsulTls#context} is called.
     *
     * @throws IllegalArgumentException if only one of certificate and key is set
     */
    public ConsulTls build() {
      ConsulTls tls = autoBuild();
      if (tls.certificateFile().isPresent() != tls.keyFile().isPresent()) {
        throw new IllegalArgumentException("certificateFile and keyFile must be given together");
      }
      return tls;
    }
  }
}
