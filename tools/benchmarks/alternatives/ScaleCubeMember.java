import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.Member;
import io.scalecube.cluster.membership.MembershipConfig;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.HashSet;
import java.util.stream.Collectors;

/**
 * Runs ScaleCube members, for which a change is a metadata update. {@code harness/cluster.py}
 * describes the arguments, the input and the output.
 */
public final class ScaleCubeMember implements ClusterMessageHandler {
  private static final int SUSPICION_MULT =
      Integer.getInteger("scalecube.suspicionMult", MembershipConfig.DEFAULT_SUSPICION_MULT);

  private final String name;
  private final Cluster cluster;
  private final Set<Member> peers = new HashSet<>();

  private ScaleCubeMember(String name, Cluster cluster) {
    this.name = name;
    this.cluster = cluster;
  }

  public static void main(String[] args) throws InterruptedException {
    Map<String, Cluster> members = new HashMap<>();
    for (String name : List.of(args).subList(2, args.length)) {
      members.put(name, start(name, args[1].split(",")));
      // Pace the joins. With network delay, a burst of them saturates two cores and the cluster
      // never converges.
      Thread.sleep(1000);
    }
    for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
      members.get(input.next()).updateMetadata(input.next()).subscribe();
    }
  }

  private static Cluster start(String name, String[] seeds) {
    String[] address = name.split(":");
    return new ClusterImpl(ClusterConfig.defaultLanConfig())
        .config(config -> config.memberAlias(name).metadata(name).externalHost(address[0]))
        .transport(config -> config.port(Integer.parseInt(address[1])))
        .transportFactory(TcpTransportFactory::new)
        .membership(config -> config.seedMembers(seeds).suspicionMult(SUSPICION_MULT))
        .handler(
            cluster -> {
              ScaleCubeMember member = new ScaleCubeMember(name, cluster);
              member.printView();
              return member;
            })
        .startAwait();
  }

  @Override
  public void onMembershipEvent(MembershipEvent event) {
    if (event.isUpdated()) {
      System.out.println("saw " + name + " " + cluster.metadata(event.member()).orElse(""));
    } else if (event.isAdded() ? peers.add(event.member()) : peers.remove(event.member())) {
      printView();
    }
  }

  private void printView() {
    String others = peers.stream().map(Member::alias).collect(Collectors.joining(" "));
    System.out.println("view " + name + " " + name + " " + others);
  }
}
