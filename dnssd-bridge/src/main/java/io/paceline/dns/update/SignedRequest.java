package io.paceline.dns.update;

import static java.util.Objects.requireNonNull;

import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.records.Labels;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;

/**
 * A message and the result of verifying its TSIG record (RFC 8945 section 5.2).
 *
 * @param key null if the message is unsigned, or names an unknown key or algorithm
 * @param error the TSIG error; NOERROR also for an unsigned message
 */
record SignedRequest(MessageOutline message, @Nullable UpdateKey key, int error, boolean overTcp) {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int SIGNATURE_BYTES = 32;

  private static final int UDP_BYTES = 512;
  private static final int EDNS_BYTES = 1_232;

  /** Throws if the message is malformed. Its records are not parsed. */
  static SignedRequest verify(byte[] wire, boolean overTcp, Supplier<List<UpdateKey>> keys)
      throws IOException {
    MessageOutline message = MessageOutline.read(wire);
    TSIGRecord tsig = message.tsig();
    if (tsig == null) {
      return new SignedRequest(message, null, Rcode.NOERROR, overTcp);
    }
    for (UpdateKey key : keys.get()) {
      if (nameOf(key).equals(tsig.getName()) && tsig.getAlgorithm().equals(TSIG.HMAC_SHA256)) {
        return new SignedRequest(message, key, errorOf(tsig, mac(key, message)), overTcp);
      }
    }
    return new SignedRequest(message, null, Rcode.BADKEY, overTcp);
  }

  /**
   * Computes the MAC. dnsjava is not used, because it verifies only messages that it has parsed
   * completely.
   */
  private static byte[] mac(UpdateKey key, MessageOutline message) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key.secret());
      return mac.doFinal(message.signedBytes());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has " + ALGORITHM, e);
    }
  }

  /** The checks of sections 5.2.2 to 5.2.4, in their order. */
  private static int errorOf(TSIGRecord tsig, byte[] expected) {
    byte[] signature = tsig.getSignature();
    if (signature.length < SIGNATURE_BYTES / 2
        || signature.length > SIGNATURE_BYTES
        || !MessageDigest.isEqual(signature, Arrays.copyOf(expected, signature.length))) {
      return Rcode.BADSIG;
    }
    long skewSeconds =
        Math.abs(Instant.now().getEpochSecond() - tsig.getTimeSigned().getEpochSecond());
    if (skewSeconds > Math.min(tsig.getFudge().toSeconds(), TSIG.FUDGE.toSeconds())) {
      return Rcode.BADTIME;
    }
    // A truncated signature would pass the ReplayWindow as a new update.
    return signature.length < SIGNATURE_BYTES ? Rcode.BADTRUNC : Rcode.NOERROR;
  }

  /** The TSIG record of a message that has one. */
  TSIGRecord tsig() {
    return requireNonNull(message.tsig());
  }

  SignedRequest withError(int value) {
    return new SignedRequest(message, key, value, overTcp);
  }

  /** A response without records. */
  byte[] respond(int rcode, List<EDNSOption> options) {
    Message response = emptyResponse(message.wire(), rcode & 0xf);
    if (message.question() != null) {
      response.addRecord(message.question(), Section.ZONE);
    }
    if (message.edns() != null) {
      response.addRecord(new OPTRecord(EDNS_BYTES, rcode >> 4, 0, 0, options), Section.ADDITIONAL);
    }
    return sign(response);
  }

  /** Encodes a response. It has a signature if the request's was correct (section 5.3). */
  byte[] sign(Message response) {
    TSIGRecord tsig = message.tsig();
    if (key != null) {
      response.setTSIG(signer(key), error, tsig);
    } else if (tsig != null) {
      response.addRecord(
          new TSIGRecord(
              tsig.getName(),
              DClass.ANY,
              0,
              tsig.getAlgorithm(),
              tsig.getTimeSigned(),
              tsig.getFudge(),
              new byte[0],
              tsig.getOriginalID(),
              error,
              null),
          Section.ADDITIONAL);
    }
    OPTRecord edns = message.edns();
    int udpBytes =
        Math.max(UDP_BYTES, edns == null ? 0 : Math.min(edns.getPayloadSize(), EDNS_BYTES));
    return response.toWire(overTcp ? Message.MAXLENGTH : udpBytes);
  }

  /** A header with the ID and the opcode of a request, which need not be parsable. */
  static Message emptyResponse(byte[] request, int rcode) {
    Message response = new Message(ByteBuffer.wrap(request).getChar());
    response.getHeader().setFlag(Flags.QR);
    response.getHeader().setOpcode(request[2] >> 3 & 0xf);
    response.getHeader().setRcode(rcode);
    return response;
  }

  private static TSIG signer(UpdateKey key) {
    return new TSIG(TSIG.HMAC_SHA256, nameOf(key), key.secret());
  }

  private static Name nameOf(UpdateKey key) {
    return Labels.absolute(key.name());
  }
}
