package io.paceline.consul.config;

import com.google.auto.value.AutoValue;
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
@AutoValue
public abstract class ConsulTls {
  ConsulTls() {}

  /** A builder with the JVM's authorities and no client certificate. */
  public static Builder builder() {
    return new AutoValue_ConsulTls.Builder();
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#caFile}. */
  public abstract Optional<Path> caFile();

  /** See {@link Builder#certificateFile}. */
  public abstract Optional<Path> certificateFile();

  /** See {@link Builder#keyFile}. */
  public abstract Optional<Path> keyFile();

  /**
   * Reads the files.
   *
   * @throws IOException naming the file that is unreadable or invalid
   */
  public SSLContext context() throws IOException {
    Path trusted = caFile().orElse(null);
    PemTls files =
        certificateFile().isEmpty()
            ? PemTls.client(trusted)
            : PemTls.mutual(trusted, certificateFile().orElseThrow(), keyFile().orElseThrow());
    return files.context();
  }

  /** Collects the files. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * The authorities to trust, one or more certificates (Consul: {@code ca_file}). Default: the
     * JVM's.
     */
    public abstract Builder caFile(Path value);

    /**
     * The client's certificate, optionally with its chain, for servers with {@code verify_incoming}
     * (Consul: {@code cert_file}). Default: none.
     */
    public abstract Builder certificateFile(Path value);

    /** The private key of the client's certificate (Consul: {@code key_file}). Default: none. */
    public abstract Builder keyFile(Path value);

    abstract ConsulTls autoBuild();

    /**
     * The settings. No file is read before {@link ConsulTls#context}.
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
