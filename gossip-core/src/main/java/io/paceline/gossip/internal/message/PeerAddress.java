package io.paceline.gossip.internal.message;

import io.paceline.common.internal.net.HostAddress;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An IP address and a port. It never holds a host name, so it never causes a DNS lookup. An
 * IPv4-mapped IPv6 address is treated as the plain IPv4 address, except by {@link #ipBytes}.
 * Immutable. This class is not a record because it caches its text form, which a cluster view needs
 * for every member.
 */
public final class PeerAddress implements Comparable<PeerAddress> {

  /** The default port of memberlist and Serf. */
  public static final int DEFAULT_PORT = 7946;

  private static final int IPV6_BYTES = 16;

  private final InetAddress ip;
  private final int port;

  /** Whether this IPv4 address was received in its IPv4-mapped form. */
  private final boolean mapped;

  /** The hash code, cached because an address is looked up for every packet. */
  private final int hash;

  /** Computed lazily; racing threads compute the same value. */
  private @Nullable String host;

  /** Computed lazily, and shared by all snapshots of a member. */
  private @Nullable InetSocketAddress socketAddress;

  /**
   * Creates an address.
   *
   * @param port 0 to 65535; 0 stands for "the receiver's own port" in messages
   */
  public PeerAddress(InetAddress ip, int port) {
    this(ip, port, false);
  }

  private PeerAddress(InetAddress ip, int port, boolean mapped) {
    this.ip = HostAddress.withoutZone(ip);
    this.mapped = mapped;
    this.port = Arguments.uint16("port", port);
    this.hash = 31 * ip.hashCode() + port;
  }

  /**
   * Converts a resolved socket address.
   *
   * @throws IllegalArgumentException if it is not resolved
   */
  public static PeerAddress of(InetSocketAddress address) {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("not resolved: " + address.getHostString());
    }
    return new PeerAddress(address.getAddress(), address.getPort());
  }

  /**
   * Creates an address from the fields of a message.
   *
   * @throws UnknownHostException if the IP address has neither 4 nor 16 bytes
   */
  public static PeerAddress fromBytes(byte[] ipBytes, int port) throws UnknownHostException {
    InetAddress ip = InetAddress.getByAddress(ipBytes);
    return new PeerAddress(ip, port, ip instanceof Inet4Address && ipBytes.length == IPV6_BYTES);
  }

  public InetAddress ip() {
    return ip;
  }

  /**
   * Returns the IP address for a message, in the form in which it was received. A Serf agent that
   * listens on 0.0.0.0 announces its IPv4 address in 16 bytes, and memberlist compares the bytes.
   * If we passed on 4, that agent would believe that another node has its name, and might shut
   * down.
   */
  public byte[] ipBytes() {
    byte[] plain = ip.getAddress();
    return mapped
        ? ByteBuffer.allocate(IPV6_BYTES).putLong(0).putInt(0xffff).put(plain).array()
        : plain;
  }

  /** Returns the port, from 0 to 65535. In messages, 0 stands for the receiver's own port. */
  public int port() {
    return port;
  }

  /** Returns the IP address as text, without brackets. */
  public String host() {
    String text = host;
    if (text == null) {
      text = ip.getHostAddress();
      host = text;
    }
    return text;
  }

  public InetSocketAddress toSocketAddress() {
    InetSocketAddress address = socketAddress;
    if (address == null) {
      address = new InetSocketAddress(ip, port);
      socketAddress = address;
    }
    return address;
  }

  /** Returns this address, substituting {@code defaultPort} if the port is 0. */
  public PeerAddress withDefaultPort(int defaultPort) {
    return port == 0 ? new PeerAddress(ip, defaultPort, mapped) : this;
  }

  /**
   * Compares addresses in an order that is arbitrary but consistent across JVMs. Most comparisons
   * need only the cached hash code.
   */
  @Override
  public int compareTo(PeerAddress other) {
    if (hash != other.hash) {
      return Integer.compare(hash, other.hash);
    }
    // No need to compare ports: if the hashes and IP addresses are equal, so are the ports.
    return equals(other) ? 0 : Arrays.compare(ip.getAddress(), other.ip.getAddress());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof PeerAddress that && port == that.port && ip.equals(that.ip));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /** Returns the address in a form such as {@code 10.0.0.1:7946} or {@code [2001:db8::1]:7946}. */
  @Override
  public String toString() {
    return DisplayText.of(toSocketAddress());
  }
}
