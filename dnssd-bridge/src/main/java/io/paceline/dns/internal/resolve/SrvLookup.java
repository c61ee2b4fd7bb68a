package io.paceline.dns.internal.resolve;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.dns.internal.wire.DnsCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;
import org.xbill.DNS.config.ResolvConfResolverConfigProvider;

/**
 * Looks up the SRV targets for a name (RFC 2782), without caching. Uses plain blocking sockets,
 * because dnsjava's resolvers leave a thread and a shutdown hook behind. Immutable.
 */
public final class SrvLookup {
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final int MAX_UDP_BYTES = 4_096;

  private final Name name;
  private final Optional<HostAndPort> server;

  /**
   * Creates a lookup.
   *
   * @param name the name to look up. Without a trailing dot, the search list of {@code
   *     /etc/resolv.conf} applies too
   * @param server the name server to ask, or empty to use the servers in {@code /etc/resolv.conf}
   * @throws IllegalArgumentException if the name is malformed
   */
  public SrvLookup(String name, Optional<HostAndPort> server) {
    try {
      this.name = Name.fromString(name);
    } catch (TextParseException e) {
      throw new IllegalArgumentException("\"" + name + "\" is not a DNS name", e);
    }
    this.server = server;
  }

  /**
   * Returns all targets regardless of priority, or an empty list if the name has no SRV records.
   * This method blocks.
   *
   * @return IP addresses, or host names that the system resolver can look up
   * @throws IOException if there are no targets, and one of the lookups has failed
   */
  public List<HostAndPort> targets() throws IOException, InterruptedException {
    List<InetSocketAddress> servers = new ArrayList<>();
    List<Name> names = new ArrayList<>(List.of(Name.concatenate(name, Name.root)));
    if (server.isPresent()) {
      for (InetAddress ip : InetAddress.getAllByName(server.get().host())) {
        servers.add(new InetSocketAddress(ip, server.get().port()));
      }
    } else {
      var system = new ResolvConfResolverConfigProvider();
      system.initialize();
      servers.addAll(system.servers());
      for (Name domain : name.isAbsolute() ? List.<Name>of() : system.searchPaths()) {
        // As in libc, try the search list first if the name has fewer than ndots dots.
        int at = name.labels() > system.ndots() ? names.size() : names.size() - 1;
        names.add(at, Name.concatenate(name, domain));
      }
    }
    return search(servers, names);
  }

  /** Returns the targets of the first name that has any. As in glibc, a failure ends no search. */
  List<HostAndPort> search(List<InetSocketAddress> servers, List<Name> names)
      throws IOException, InterruptedException {
    IOException failure = null;
    for (Name candidate : names) {
      try {
        List<HostAndPort> targets = targets(servers, query(servers, candidate, Type.SRV));
        if (!targets.isEmpty()) {
          return targets;
        }
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return List.of();
  }

  private List<HostAndPort> targets(List<InetSocketAddress> servers, Message response)
      throws IOException, InterruptedException {
    List<HostAndPort> targets = new ArrayList<>();
    for (Record record : response.getSection(Section.ANSWER)) {
      if (record instanceof SRVRecord srv && !srv.getTarget().equals(Name.root)) {
        for (String host : hosts(servers, response, srv.getTarget())) {
          targets.add(HostAndPort.of(host, srv.getPort()));
        }
      }
    }
    return targets;
  }

  private List<String> hosts(List<InetSocketAddress> servers, Message response, Name target)
      throws IOException, InterruptedException {
    List<Record> records = new ArrayList<>(response.getSection(Section.ADDITIONAL));
    records.removeIf(record -> !isAddress(record) || !record.getName().equals(target));
    if (records.isEmpty() && server.isEmpty()) {
      return List.of(target.toString());
    }
    // Resolve the target on the same server, because the system resolver may not know its zone.
    if (records.isEmpty()) {
      records.addAll(query(servers, target, Type.A).getSection(Section.ANSWER));
      records.addAll(query(servers, target, Type.AAAA).getSection(Section.ANSWER));
    }
    return records.stream().filter(SrvLookup::isAddress).map(Record::rdataToString).toList();
  }

  private static boolean isAddress(Record record) {
    return record.getType() == Type.A || record.getType() == Type.AAAA;
  }

  private static Message query(List<InetSocketAddress> servers, Name name, int type)
      throws IOException, InterruptedException {
    String problem = "no name server is configured";
    for (InetSocketAddress server : servers) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      try {
        return exchange(server, Message.newQuery(Record.newRecord(name, type, DClass.IN)));
      } catch (IOException e) {
        problem = DisplayText.of(server) + ": " + e;
      }
    }
    throw new IOException("could not look up " + name + ": " + problem);
  }

  private static Message exchange(InetSocketAddress server, Message query) throws IOException {
    Message response = DnsCodec.decodeResponse(overUdp(server, query.toWire()));
    if (response.getHeader().getFlag(Flags.TC)) {
      response = DnsCodec.decodeResponse(overTcp(server, query.toWire()));
    }
    if (response.getHeader().getID() != query.getHeader().getID()) {
      throw new IOException("the response belongs to another query");
    }
    if (response.getRcode() != Rcode.NOERROR && response.getRcode() != Rcode.NXDOMAIN) {
      throw new IOException(Rcode.string(response.getRcode()));
    }
    return response;
  }

  private static byte[] overUdp(InetSocketAddress server, byte[] query) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(server);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.send(new DatagramPacket(query, query.length));
      DatagramPacket response = new DatagramPacket(new byte[MAX_UDP_BYTES], MAX_UDP_BYTES);
      socket.receive(response);
      return Arrays.copyOf(response.getData(), response.getLength());
    }
  }

  private static byte[] overTcp(InetSocketAddress server, byte[] query) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(server, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      ByteBuffer framed = ByteBuffer.allocate(2 + query.length).putChar((char) query.length);
      socket.getOutputStream().write(framed.put(query).array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] response = new byte[in.readUnsignedShort()];
      in.readFully(response);
      return response;
    }
  }
}
