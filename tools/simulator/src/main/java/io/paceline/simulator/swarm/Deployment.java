package io.paceline.simulator.swarm;

import io.paceline.simulator.SeededRandom;
import java.util.List;

/**
 * The way in which one seed of {@link OrdinaryLife} deploys its members.
 *
 * @param size the highest number of replicas
 * @param seedCount the number of replicas that are seeds, unless a single name lists all replicas
 */
record Deployment(
    int size, Names names, Addresses addresses, Seeds seeds, int seedCount, MissingSeed missing) {

  /** The upper limits of the size. Small clusters are more common, and faster to simulate. */
  private static final List<Integer> SIZES = List.of(2, 3, 3, 5, 5, 8, 12, 12, 30, 100);

  private static final int MAX_SEEDS = 3;

  /** The name of a replica's next process. */
  enum Names {
    /** Every process has a random name, as an embedded member does by default. */
    DEFAULT,
    /** The replica keeps its name, as in a StatefulSet. */
    FIXED
  }

  /** The address of a replica's next process. A seed that is listed by address always keeps it. */
  enum Addresses {
    /** The process runs on the same host. */
    SAME,
    /** The address has never been used, as is usual for a pod or a cloud instance. */
    NEW,
    /** The process gets any address that has become free, as in a Docker network. */
    REUSED
  }

  /** The way in which the members' configuration lists the seeds. */
  enum Seeds {
    ADDRESSES,
    /** Each seed has a host name, which resolves only while the seed runs, as in Compose. */
    HOST_NAMES,
    /** One name lists all running members, like a headless service. */
    ONE_NAME
  }

  /** An additional seed that is configured but never runs. */
  enum MissingSeed {
    NONE,
    UNRESOLVED,
    REFUSING,
    SILENT
  }

  static Deployment draw(SeededRandom random) {
    int limit = random.pick(SIZES);
    int size = limit - random.nextInt(limit / 2 + 1);
    return new Deployment(
        size,
        random.nextInt(3) == 0 ? Names.FIXED : Names.DEFAULT,
        random.pick(List.of(Addresses.values())),
        random.pick(List.of(Seeds.values())),
        Math.min(size, 1 + random.nextInt(MAX_SEEDS)),
        random.nextBoolean() ? MissingSeed.NONE : random.pick(List.of(MissingSeed.values())));
  }
}
