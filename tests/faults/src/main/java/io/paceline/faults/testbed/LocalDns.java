package io.paceline.faults.testbed;

import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Queries the DNS server on a machine's loopback interface. Thread-safe. */
record LocalDns(Machine machine) implements Lookup {
  static final int PORT = 8600;
  private static final int MAX_BYTES = 4096;

  @Override
  public Reply find(String service) throws IOException {
    String tag = Lookup.tagOf(service).map(one -> one + ".").orElse("");
    Name name = Name.fromString(tag + service + ".service.consul.");
    Message query = Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.SRV, DClass.IN));
    query.addRecord(new OPTRecord(MAX_BYTES, 0, 0), Section.ADDITIONAL);
    Message response = exchange(query);
    List<EDNSOption> errors =
        response.getOPT() == null
            ? List.of()
            : response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR);
    String detail = Rcode.string(response.getRcode()) + (errors.isEmpty() ? "" : " " + errors);
    return switch (response.getRcode()) {
      case Rcode.SERVFAIL -> Reply.unknown(detail);
      case Rcode.NOERROR, Rcode.NXDOMAIN ->
          Reply.of(endpoints(response), errors.stream().anyMatch(LocalDns::marksStale), detail);
      default -> throw new IOException(detail);
    };
  }

  private static boolean marksStale(EDNSOption option) {
    return option instanceof ExtendedErrorCodeOption error
        && error.getErrorCode() == ExtendedErrorCodeOption.STALE_ANSWER;
  }

  private static List<Endpoint> endpoints(Message response) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (var answer : response.getSection(Section.ANSWER)) {
      if (answer instanceof SRVRecord srv) {
        String address =
            response.getSection(Section.ADDITIONAL).stream()
                .filter(
                    extra ->
                        (extra instanceof ARecord || extra instanceof AAAARecord)
                            && extra.getName().equals(srv.getTarget()))
                .map(extra -> extra.rdataToString())
                .findFirst()
                .orElse(srv.getTarget().toString());
        endpoints.add(new Endpoint(address, srv.getPort()));
      }
    }
    return endpoints;
  }

  /**
   * Sends a query on a new socket, so that a late response is never mistaken for the response to
   * the next query.
   */
  private Message exchange(Message request) throws IOException {
    try (DatagramSocket socket = machine.inside(DatagramSocket::new)) {
      socket.setSoTimeout((int) LocalHttp.TIMEOUT.toMillis());
      socket.connect(InetAddress.getLoopbackAddress(), PORT);
      byte[] wire = request.toWire();
      socket.send(new DatagramPacket(wire, wire.length));
      DatagramPacket response = new DatagramPacket(new byte[MAX_BYTES], MAX_BYTES);
      socket.receive(response);
      return new Message(Arrays.copyOf(response.getData(), response.getLength()));
    }
  }
}
