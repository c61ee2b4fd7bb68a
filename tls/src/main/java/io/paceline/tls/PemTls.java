package io.paceline.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS keys and trust from PEM files that may be replaced while the process runs. The factories
 * throw an {@link IOException} that names an unusable file. Later, unusable files are logged and
 * the last valid ones stay in use. Open connections are not affected by a change.
 *
 * <p>Thread-safe. It has no thread: a new connection reads the files, at most once a second.
 */
public final class PemTls {
  /*
   * Contents are compared, because neither file events nor modification times show every change:
   * Kubernetes swaps a symbolic link to a parent directory, and `cp -p` keeps the time (ADR 48).
   */
  private static final Logger log = LoggerFactory.getLogger(PemTls.class);

  static final long CHECK_INTERVAL_NANOS = 1_000_000_000;
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final @Nullable Path ca;
  private final @Nullable Path certificate;
  private final @Nullable Path key;
  private final LongSupplier nanoTime;

  private PemBundle lastRead;
  private long lastReadNanos;
  private SSLContext lastValid;
  private @Nullable String loggedProblem;

  PemTls(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key, LongSupplier nanoTime)
      throws IOException {
    this.ca = ca;
    this.certificate = certificate;
    this.key = key;
    this.nanoTime = nanoTime;
    lastReadNanos = nanoTime.getAsLong();
    lastRead = read();
    lastValid = lastRead.toContext();
  }

  /** Presents a certificate, which may be followed by its chain, to any client. */
  public static PemTls server(Path certificate, Path key) throws IOException {
    return mutual(null, certificate, key);
  }

  /** Trusts the authorities in a file, or the JVM's if it is null, and presents no certificate. */
  public static PemTls client(@Nullable Path ca) throws IOException {
    return new PemTls(ca, null, null, System::nanoTime);
  }

  /** Trusts like a {@link #client}, and presents a certificate in either role. */
  public static PemTls mutual(@Nullable Path ca, Path certificate, Path key) throws IOException {
    return new PemTls(ca, certificate, key, System::nanoTime);
  }

  /** An engine for an accepted connection. With a CA file, the client needs a certificate. */
  public SSLEngine serverEngine() {
    SSLEngine engine = engine(false);
    engine.setNeedClientAuth(ca != null);
    return engine;
  }

  /** An engine for an outgoing connection. It verifies the server's authority, but not its name. */
  public SSLEngine clientEngine() {
    return engine(true);
  }

  /** A context whose engines and socket factories use the files as of their creation. */
  public SSLContext context() {
    return new ForwardingSslContext(this::current);
  }

  private SSLEngine engine(boolean isClient) {
    SSLEngine engine = current().createSSLEngine();
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  private synchronized SSLContext current() {
    long nowNanos = nanoTime.getAsLong();
    if (nowNanos - lastReadNanos >= CHECK_INTERVAL_NANOS) {
      lastReadNanos = nowNanos;
      reload();
    }
    return lastValid;
  }

  private void reload() {
    try {
      PemBundle files = read();
      if (!files.equals(lastRead)) {
        lastRead = files;
        lastValid = files.toContext();
        log.info("reloaded TLS files {}", files);
      }
      loggedProblem = null;
    } catch (IOException e) {
      if (!Objects.equals(loggedProblem, e.getMessage())) {
        loggedProblem = e.getMessage();
        log.warn("could not reload TLS files; keeping the previous ones: {}", loggedProblem);
      }
    }
  }

  private PemBundle read() throws IOException {
    return new PemBundle(read(ca), read(certificate), read(key));
  }

  private static @Nullable PemFile read(@Nullable Path file) throws IOException {
    return file == null ? null : PemFile.read(file);
  }
}
