package io.paceline.dns.update;

import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.records.Labels;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;
import org.xbill.DNS.WireParseException;

/**
 * A message and the result of verifying its TSIG record (RFC 8945 section 5.2).
 *
 * @param key null if the message is unsigned, or names an unknown key or algorithm
 * @param error the TSIG error; NOERROR also for an unsigned message
 */
record SignedRequest(Message message, @Nullable UpdateKey key, int error, boolean overTcp) {
  private static final int SIGNATURE_BYTES = 32;
  private static final int ENTRY_BYTES_MIN = 5;
  private static final int UDP_BYTES = 512;
  private static final int EDNS_BYTES = 1_232;

  /** Throws if the message is malformed. */
  static SignedRequest verify(byte[] wire, boolean overTcp, List<UpdateKey> keys)
      throws IOException {
    Message message = parse(wire);
    TSIGRecord tsig = message.getTSIG();
    if (tsig == null) {
      return new SignedRequest(message, null, Rcode.NOERROR, overTcp);
    }
    for (UpdateKey key : keys) {
      if (nameOf(key).equals(tsig.getName()) && tsig.getAlgorithm().equals(TSIG.HMAC_SHA256)) {
        int error = signer(key).verify(message, wire, null);
        return new SignedRequest(
            message, key, error == Rcode.NOERROR ? policyError(tsig) : error, overTcp);
      }
    }
    return new SignedRequest(message, null, Rcode.BADKEY, overTcp);
  }

  /** dnsjava allocates by the counts in the header, and ignores errors if TC is set. */
  private static Message parse(byte[] wire) throws IOException {
    Header header = new Header(wire);
    int entries =
        IntStream.rangeClosed(Section.ZONE, Section.ADDITIONAL).map(header::getCount).sum();
    if (header.getFlag(Flags.TC) || entries > wire.length / ENTRY_BYTES_MIN) {
      throw new WireParseException("the message is truncated");
    }
    Message message = new Message(wire);
    if (message.numBytes() != wire.length) {
      throw new WireParseException("the message has trailing bytes");
    }
    return message;
  }

  /** A truncated signature would pass the {@link ReplayWindow} as a new update. */
  private static int policyError(TSIGRecord tsig) {
    if (Duration.between(tsig.getTimeSigned(), Instant.now()).abs().compareTo(TSIG.FUDGE) > 0) {
      return Rcode.BADTIME; // whatever fudge the client allows
    }
    return tsig.getSignature().length < SIGNATURE_BYTES ? Rcode.BADTRUNC : Rcode.NOERROR;
  }

  SignedRequest withError(int value) {
    return new SignedRequest(message, key, value, overTcp);
  }

  /** A response without records. */
  byte[] respond(int rcode, List<EDNSOption> options) {
    Message response = emptyResponse(message.getHeader().toWire(), rcode & 0xf);
    if (message.getQuestion() != null) {
      response.addRecord(message.getQuestion(), Section.ZONE);
    }
    if (message.getOPT() != null) {
      response.addRecord(new OPTRecord(EDNS_BYTES, rcode >> 4, 0, 0, options), Section.ADDITIONAL);
    }
    return sign(response);
  }

  /** Encodes a response. It has a signature if the request's was correct (section 5.3). */
  byte[] sign(Message response) {
    TSIGRecord tsig = message.getTSIG();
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
    OPTRecord edns = message.getOPT();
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
