package io.paceline.internal.seeds;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.internal.node.SeedForm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads seeds as they are written for {@code --join}, {@code join(…)} and Spring's property.
 *
 * <pre>
 * HOST[:PORT]    srv:NAME[@SERVER[:PORT]]    mdns    exec:PROGRAM [ARGUMENT…]
 * </pre>
 *
 * <p>{@code GossipNode.join} accepts only hosts, so that HTTP clients cannot use it to run
 * commands.
 */
public final class SeedSyntax {
  /** Matches the commas between seeds. Commas after {@code exec:} are part of the command. */
  public static final String SEPARATOR = ",(?<!(?:^|,) {0,9}exec:.{1,9999})";

  private SeedSyntax() {}

  /**
   * Configures the builder's seeds and seed providers, without resolving any names or running any
   * commands.
   *
   * @param seeds the seeds. Each string holds one seed or a comma-separated list
   * @throws IllegalArgumentException if a seed is malformed
   */
  public static void configure(GossipNode.Builder gossip, List<String> seeds) {
    List<String> hosts = new ArrayList<>();
    for (String seed : split(seeds)) {
      SeedForm form = SeedForm.of(seed);
      String rest = seed.substring(form.prefix().length());
      switch (form) {
        case MDNS -> gossip.seedProvider(new MdnsSeeds());
        case SRV -> gossip.seedProvider(new SrvSeeds(rest));
        case EXEC -> gossip.seedProvider(new CommandSeeds(rest));
        case HOST -> {
          var _ = SeedForm.parseHost(seed);
          hosts.add(seed);
        }
      }
    }
    gossip.join(hosts.toArray(String[]::new));
  }

  private static List<String> split(List<String> lists) {
    return lists.stream()
        .flatMap(list -> Arrays.stream(list.split(SEPARATOR, -1)))
        .map(String::strip)
        .distinct()
        .toList();
  }
}
