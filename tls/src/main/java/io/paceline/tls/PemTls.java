package io.paceline.tls;

import io.paceline.files.FollowedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * TLS keys and trust from PEM files that may be replaced while the process runs. The factories
 * throw an {@link IOException} that names an unusable file. Later, unusable files are logged and
 * the last valid ones stay in use. Open connections are not affected by a change.
 *
 * <p>Thread-safe. It has no thread: a new connection reads the files, at most once a second.
 */
public final class PemTls {
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final boolean hasCa;
  private final FollowedFile<SSLContext> current;

  PemTls(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key, LongSupplier nanoTime)
      throws IOException {
    hasCa = ca != null;
    current =
        new FollowedFile<>(
            "TLS files " + Stream.of(ca, certificate, key).filter(Objects::nonNull).toList(),
            () -> new PemBundle(read(ca), read(certificate), read(key)),
            PemBundle::toContext,
            nanoTime);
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

  /** Reads a private key with its certificates, once. */
  public static PrivateKeyEntry readKeyEntry(Path certificate, Path key)
      throws IOException, GeneralSecurityException {
    return PemBundle.keyEntry(PemFile.read(certificate), PemFile.read(key));
  }

  /** An engine for an accepted connection. With a CA file, the client needs a certificate. */
  public SSLEngine serverEngine() {
    SSLEngine engine = engine(false);
    engine.setNeedClientAuth(hasCa);
    return engine;
  }

  /** An engine for an outgoing connection. It verifies the server's authority, but not its name. */
  public SSLEngine clientEngine() {
    return engine(true);
  }

  /** A context whose engines and socket factories use the files as of their creation. */
  public SSLContext context() {
    return new ForwardingSslContext(current);
  }

  private SSLEngine engine(boolean isClient) {
    SSLEngine engine = current.get().createSSLEngine();
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  private static @Nullable PemFile read(@Nullable Path file) throws IOException {
    return file == null ? null : PemFile.read(file);
  }
}
