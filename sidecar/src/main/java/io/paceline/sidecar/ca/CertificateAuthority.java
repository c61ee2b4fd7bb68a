package io.paceline.sidecar.ca;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * A CA that issues X.509 certificates (RFC 5280) with P-256 keys, as {@code consul tls} does.
 * Bouncy Castle encodes the certificates and the JDK signs them, so the jar needs only Bouncy
 * Castle's ASN.1 classes. Immutable.
 */
public final class CertificateAuthority {
  private static final Duration LIFETIME = Duration.ofDays(3_650);

  /** How far to backdate certificates, so that hosts whose clocks are behind still accept them. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  private static final int SERIAL_BITS = 128;
  private static final int KEY_ID_BYTES = 20;

  private final PrivateKeyEntry own;

  private CertificateAuthority(PrivateKeyEntry own) {
    this.own = own;
  }

  /**
   * Creates a CA with a unique name, so that the old and new CA certificates can share a file
   * during rotation.
   */
  public static CertificateAuthority create(Instant now)
      throws IOException, GeneralSecurityException {
    KeyPair keys = newKeys();
    byte[] keyId = keyId(keys);
    X500Principal name = named("Paceline WAN CA " + HexFormat.of().formatHex(keyId, 0, 4));
    ExtensionsGenerator extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
    extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    extensions.addExtension(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(keyId));
    V3TBSCertificateGenerator fields = fields(name, keys, now, now.plus(LIFETIME), extensions);
    return new CertificateAuthority(entry(keys, sign(fields, name, keys.getPrivate())));
  }

  /**
   * Loads an existing CA.
   *
   * @throws GeneralSecurityException if the CA has expired or otherwise cannot issue certificates
   */
  public static CertificateAuthority of(PrivateKeyEntry own, Instant now)
      throws GeneralSecurityException {
    X509Certificate certificate = (X509Certificate) own.getCertificate();
    if (certificate.getBasicConstraints() < 0) {
      throw new GeneralSecurityException("it is not a CA certificate");
    }
    if (!own.getPrivateKey().getAlgorithm().equals("EC")) {
      throw new GeneralSecurityException("only a CA with an EC key is supported");
    }
    if (certificate.getNotAfter().toInstant().isBefore(now)) {
      throw new GeneralSecurityException("it has expired; create a new one in another directory");
    }
    return new CertificateAuthority(own);
  }

  /** Returns the CA's own key and certificate. */
  public PrivateKeyEntry own() {
    return own;
  }

  /**
   * Issues a key and a certificate for a DNS name. The certificate is valid for both server and
   * client authentication, and does not outlive the CA.
   */
  public PrivateKeyEntry issue(String dnsName, Instant now, Duration lifetime)
      throws IOException, GeneralSecurityException {
    X509Certificate issuer = (X509Certificate) own.getCertificate();
    Instant end = now.plus(lifetime);
    Instant issuerEnd = issuer.getNotAfter().toInstant();
    KeyPair keys = newKeys();
    V3TBSCertificateGenerator fields =
        fields(
            named(dnsName),
            keys,
            now,
            end.isBefore(issuerEnd) ? end : issuerEnd,
            gatewayExtensions(dnsName, issuer));
    return entry(keys, sign(fields, issuer.getSubjectX500Principal(), own.getPrivateKey()));
  }

  private static ExtensionsGenerator gatewayExtensions(String dnsName, X509Certificate issuer)
      throws IOException {
    KeyPurposeId[] roles = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    GeneralNames names = new GeneralNames(new GeneralName(GeneralName.dNSName, dnsName));
    ExtensionsGenerator extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(roles));
    extensions.addExtension(Extension.subjectAlternativeName, false, names);
    byte[] issuerId = issuer.getExtensionValue(Extension.subjectKeyIdentifier.getId());
    if (issuerId != null) {
      byte[] value = ASN1OctetString.getInstance(issuerId).getOctets();
      byte[] keyId = SubjectKeyIdentifier.getInstance(value).getKeyIdentifier();
      extensions.addExtension(
          Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId));
    }
    return extensions;
  }

  private static V3TBSCertificateGenerator fields(
      X500Principal subject, KeyPair keys, Instant now, Instant end, ExtensionsGenerator more) {
    V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
    fields.setSerialNumber(new ASN1Integer(new BigInteger(SERIAL_BITS, new SecureRandom())));
    fields.setSubject(X500Name.getInstance(subject.getEncoded()));
    fields.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
    fields.setStartDate(new Time(Date.from(now.minus(BACKDATED))));
    fields.setEndDate(new Time(Date.from(end)));
    fields.setExtensions(more.generate());
    return fields;
  }

  /** Builds and signs a certificate (RFC 5280, section 4.1). */
  private static Certificate sign(
      V3TBSCertificateGenerator fields, X500Principal issuer, PrivateKey key)
      throws IOException, GeneralSecurityException {
    AlgorithmIdentifier algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
    fields.setIssuer(X500Name.getInstance(issuer.getEncoded()));
    fields.setSignature(algorithm);
    TBSCertificate content = fields.generateTBSCertificate();
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key);
    signature.update(content.getEncoded(ASN1Encoding.DER));
    ASN1Encodable[] parts = {content, algorithm, new DERBitString(signature.sign())};
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(new DERSequence(parts).getEncoded()));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static byte[] keyId(KeyPair keys) throws GeneralSecurityException {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(keys.getPublic().getEncoded());
    return Arrays.copyOf(hash, KEY_ID_BYTES);
  }

  private static X500Principal named(String commonName) {
    return new X500Principal("CN=" + commonName);
  }

  private static PrivateKeyEntry entry(KeyPair keys, Certificate certificate) {
    return new PrivateKeyEntry(keys.getPrivate(), new Certificate[] {certificate});
  }
}
