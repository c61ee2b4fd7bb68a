package io.paceline.examples;

import io.paceline.Paceline;
import java.time.Duration;
import java.util.List;
import org.xbill.DNS.Name;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;
import org.xbill.DNS.lookup.LookupResult;
import org.xbill.DNS.lookup.LookupSession;

/** One DNS server answers for a local service and for one that only Consul has. */
public final class ConsulDnsExample {
  private ConsulDnsExample() {}

  /**
   * Resolves both services, and prints their ports.
   *
   * @param args the HTTP addresses of Consul's servers
   */
  public static void main(String[] args) throws Exception {
    try (Paceline paceline = Paceline.builder().bind("127.0.0.1:0").dns(0).consul(args).start()) {
      paceline.register("web", 8080);
      Resolver resolver = new SimpleResolver(paceline.dns().orElseThrow().address());
      LookupSession dns = LookupSession.builder().resolver(resolver).build();
      for (String service : List.of("web", "db")) {
        paceline.service(service).await(Duration.ofMinutes(1));
        String name = service + ".service.consul";
        LookupResult result =
            dns.lookupAsync(Name.fromString(name, Name.root), Type.SRV).toCompletableFuture().get();
        List<Integer> ports =
            result.getRecords().stream().map(record -> ((SRVRecord) record).getPort()).toList();
        System.out.println(name + " " + ports);
      }
    }
  }
}
