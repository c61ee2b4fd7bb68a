package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A new self-signed certificate for the name {@value #NAME}, with its key. */
public final class SelfSigned {
  public static final String NAME = "shop";
  private static final String PASSWORD = "changeit";

  private final KeyStore store;

  public SelfSigned(Path directory) throws Exception {
    Path file = directory.resolve("self-signed.p12");
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    ProcessBuilder command = new ProcessBuilder(keytool, "-genkeypair", "-keyalg", "EC");
    command.command().addAll(List.of("-dname", "CN=" + NAME, "-ext", "san=dns:" + NAME));
    command.command().addAll(List.of("-keystore", file.toString(), "-storepass", PASSWORD));
    assertThat(command.start().waitFor()).isZero();
    store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
  }

  public KeyManagerFactory keys() throws GeneralSecurityException {
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD.toCharArray());
    return keys;
  }

  /** Presents the certificate, and trusts only that one. */
  public SSLContext context() throws GeneralSecurityException {
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys().getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
