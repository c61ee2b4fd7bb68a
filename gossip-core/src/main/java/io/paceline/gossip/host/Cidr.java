package io.paceline.gossip.host;

import static java.util.Objects.requireNonNull;

import io.netty.util.NetUtil;
import io.paceline.common.validation.DisplayText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A block of IP addresses, {@code 10.0.0.0/8} or {@code fd00::/8} (RFC 4632). An IPv4 address
 * matches only IPv4 blocks, even in its IPv4-mapped IPv6 form. Immutable.
 */
public final class Cidr {
  private static final int MAPPED_PREFIX = 96;
  private static final Pattern PREFIX = Pattern.compile("[0-9]{1,3}");

  private final InetAddress network;
  private final int prefix;

  private Cidr(InetAddress network, int prefix) {
    byte[] address = network.getAddress();
    if (prefix < 0 || prefix > 8 * address.length) {
      throw new IllegalArgumentException(
          "prefix ("
              + prefix
              + ") of "
              + DisplayText.of(network)
              + " must be 0 to "
              + 8 * address.length);
    }
    if (!matches(address, masked(address, prefix), 8 * address.length)) {
      throw new IllegalArgumentException(
          DisplayText.of(network) + "/" + prefix + " must not have bits set after its prefix");
    }
    this.network = requireNonNull(network, "network");
    this.prefix = prefix;
  }

  /** Returns the first address of the block. */
  public InetAddress network() {
    return network;
  }

  /** Returns the prefix length in bits. */
  public int prefix() {
    return prefix;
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

  /** Returns whether an address is in this block. */
  public boolean contains(InetAddress address) {
    byte[] first = network.getAddress();
    byte[] other = address.getAddress();
    return first.length == other.length && matches(first, other, prefix);
  }

  private static boolean matches(byte[] a, byte[] b, int bits) {
    for (int bit = 0; bit < bits; bit += 8) {
      int mask = bits - bit >= 8 ? 0xff : 0xff << (8 - (bits - bit));
      if (((a[bit / 8] ^ b[bit / 8]) & mask) != 0) {
        return false;
      }
    }
    return true;
  }

  private static byte[] masked(byte[] address, int prefix) {
    byte[] masked = address.clone();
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

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cidr that && network.equals(that.network) && prefix == that.prefix;
  }

  @Override
  public int hashCode() {
    return Objects.hash(network, prefix);
  }
}
