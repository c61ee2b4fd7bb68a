package io.paceline.gossip.internal.host;

import io.netty.util.NetUtil;
import io.paceline.common.internal.validation.DisplayText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A block of IP addresses, such as {@code 10.0.0.0/8} or {@code fd00::/8} (RFC 4632). An IPv4
 * address matches only IPv4 blocks, even in its IPv4-mapped IPv6 form. Immutable.
 *
 * @param network the first address of the block
 * @param prefix the prefix length in bits
 */
public record Cidr(InetAddress network, int prefix) {
  private static final int MAPPED_PREFIX = 96;
  private static final Pattern PREFIX = Pattern.compile("[0-9]{1,3}");

  public Cidr {
    int bits = 8 * network.getAddress().length;
    if (prefix < 0 || prefix > bits) {
      throw new IllegalArgumentException(
          "prefix (%s) of %s must be 0 to %s".formatted(prefix, DisplayText.of(network), bits));
    }
    if (!Arrays.equals(network.getAddress(), masked(network, prefix))) {
      throw new IllegalArgumentException(
          DisplayText.of(network) + "/" + prefix + " must not have bits set after its prefix");
    }
  }

  /**
   * Parses a block. An address without a prefix length is a block of one address.
   *
   * @throws IllegalArgumentException if the text is malformed; the message quotes it
   */
  public static Cidr parse(String text) {
    int slash = text.indexOf('/');
    byte @Nullable [] literal =
        NetUtil.createByteArrayFromIpAddressString(slash < 0 ? text : text.substring(0, slash));
    if (literal == null || text.indexOf('%') >= 0 || text.indexOf('[') >= 0) {
      throw malformed(text);
    }
    InetAddress network = address(literal);
    int bits = 8 * network.getAddress().length;
    int prefix = slash < 0 ? bits : prefix(text, slash + 1);
    boolean mapped = slash >= 0 && bits < 8 * literal.length;
    if (mapped && prefix < MAPPED_PREFIX) {
      throw malformed(text);
    }
    return new Cidr(network, mapped ? prefix - MAPPED_PREFIX : prefix);
  }

  private static InetAddress address(byte[] literal) {
    try {
      return InetAddress.getByAddress(literal); // converts a mapped address to IPv4
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(e); // unreachable: the length is valid
    }
  }

  private static int prefix(String text, int start) {
    String digits = text.substring(start);
    if (!PREFIX.matcher(digits).matches()) {
      throw malformed(text);
    }
    return Integer.parseInt(digits);
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "\"" + text + "\" must be a block of addresses like 10.0.0.0/8 or fd00::/8");
  }

  /**
   * Returns whether this block contains the given address. Netty's {@code IpSubnetFilterRule} is no
   * substitute: in 4.1.121, it finds {@code ff02::1} in {@code fd00::/8}.
   */
  public boolean contains(InetAddress address) {
    return Arrays.equals(network.getAddress(), masked(address, prefix));
  }

  private static byte[] masked(InetAddress address, int prefix) {
    byte[] masked = address.getAddress();
    for (int bit = prefix; bit < 8 * masked.length; bit++) {
      masked[bit / 8] &= (byte) ~(0x80 >> (bit % 8));
    }
    return masked;
  }

  /** Returns the block in CIDR notation, such as {@code 10.0.0.0/8}. */
  @Override
  public String toString() {
    return DisplayText.of(network) + "/" + prefix;
  }
}
