package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.common.collect.Multiset;
import io.paceline.common.collect.SortedTree;
import io.paceline.common.hash.StableHash;
import io.paceline.common.validation.Names;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.serf.Members;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Gateway;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The local datacenter's gossip pool (Consul: LAN pool). Its gateways, linked datacenters, join
 * addresses and exports are all derived from member tags. Gateway election needs no messages,
 * because members with the same member list elect the same gateways. While member lists disagree
 * there may be extra gateways, which is harmless. Immutable.
 */
public final class LanPool {
  private static final String PREFIX = "pl_wan";
  private static final String PORT = PREFIX;
  private static final String ADVERTISE = PREFIX + "_addr";
  private static final String EXTERNAL = PREFIX + "_ext";
  private static final String JOIN = PREFIX + "_join";
  private static final String DATACENTERS = PREFIX + "_dcs";
  private static final String EXPORT = PREFIX + "_export";

  /** A member that listens on the WAN port. Members of its own pool reach it at {@code inPool}. */
  record Candidate(Gateway gateway, HostAndPort inPool, boolean external) {}

  /** Totals across the datacenter's members. Only alive candidates can be elected. */
  private record Totals(
      int up,
      Multiset<Long> candidateIds,
      SortedTree<Long, Candidate> electable,
      SortedTree<Long, Candidate> electableExternal,
      Multiset<String> joins,
      Multiset<String> lists,
      Multiset<String> listsWithLeft,
      Multiset<String> exports) {
    static final Totals ZERO =
        new Totals(
            0,
            Multiset.empty(),
            SortedTree.empty(),
            SortedTree.empty(),
            Multiset.empty(),
            Multiset.empty(),
            Multiset.empty(),
            Multiset.empty());

    /** Adds a member if the sign is 1, and subtracts it if the sign is -1. */
    Totals plus(Member member, int sign) {
      boolean left = member.status() == MemberStatus.LEFT;
      boolean alive = isCandidate(member) && member.status() == MemberStatus.ALIVE;
      Optional<Candidate> candidate = alive ? candidate(member) : Optional.empty();
      return new Totals(
          member.status().isUp() ? up + sign : up,
          isCandidate(member) ? candidateIds.plus(id(member), sign) : candidateIds,
          plusCandidate(electable, candidate, sign),
          plusCandidate(electableExternal, candidate.filter(Candidate::external), sign),
          left ? joins : plusTag(joins, member, JOIN, sign),
          left ? lists : plusTag(lists, member, DATACENTERS, sign),
          plusTag(listsWithLeft, member, DATACENTERS, sign),
          left ? exports : plusTag(exports, member, EXPORT, sign));
    }

    private static SortedTree<Long, Candidate> plusCandidate(
        SortedTree<Long, Candidate> byId, Optional<Candidate> candidate, int sign) {
      if (candidate.isEmpty()) {
        return byId;
      }
      long id = candidate.get().gateway().id();
      return sign > 0 ? byId.with(id, candidate.get()) : byId.without(id);
    }

    /**
     * Counts the values of a member's tag. Failed members are included, so that a crash does not
     * change the datacenter's configuration.
     */
    private static Multiset<String> plusTag(
        Multiset<String> values, Member member, String tag, int sign) {
      String value = member.tags().get(tag);
      return value == null ? values : values.plus(value, sign);
    }

    List<Candidate> elect() {
      return eligible().values().stream().limit(WanLimits.GATEWAYS).toList();
    }

    /**
     * Returns the candidates eligible for election. If any candidates have an external source, only
     * they are eligible, because all gateways must export the same services.
     */
    SortedTree<Long, Candidate> eligible() {
      return electableExternal.size() > 0 ? electableExternal : electable;
    }
  }

  private final String datacenter;
  private final String localName;
  private final long localId;
  private final List<Member> all;
  private final Totals totals;

  /** The datacenter names, local or otherwise, announced by candidates that have not left. */
  private final Multiset<String> candidateDatacenters;

  private final List<Candidate> elected;
  private final boolean leaving;
  private final List<HostAndPort> joins;
  private final List<String> remoteDatacenters;
  private final List<ExportRule> exports;

  /**
   * Creates a pool from the members that share the local member's {@code dc} tag.
   *
   * @param all an immutable list of all members, sorted by name
   */
  public LanPool(Member local, List<Member> all) {
    this(local, all, List.of(), Totals.ZERO, Multiset.empty());
  }

  private LanPool(
      Member local,
      List<Member> all,
      List<Member> allBefore,
      Totals before,
      Multiset<String> datacentersBefore) {
    datacenter = datacenter(local);
    localName = local.name();
    localId = id(local);
    leaving = isLeaving(local);
    this.all = all;
    Totals sum = before;
    Multiset<String> datacenters = datacentersBefore;
    for (Difference<Member> change : Members.differences(allBefore, all)) {
      sum = plusIfLocal(sum, change.before(), -1);
      sum = plusIfLocal(sum, change.after(), 1);
      datacenters = plusIfCandidate(datacenters, change.before(), -1);
      datacenters = plusIfCandidate(datacenters, change.after(), 1);
    }
    candidateDatacenters = datacenters;
    totals = sum;
    elected = sum.elect();
    joins = addresses(sum.joins());
    remoteDatacenters =
        union(sum.lists().size() > 0 ? sum.lists() : sum.listsWithLeft())
            .map(Names::lowerCase)
            .distinct()
            .filter(name -> Names.isValid(name) && !name.equals(datacenter))
            .limit(WanLimits.DATACENTERS)
            .toList();
    exports = union(sum.exports()).limit(WanLimits.EXPORTS).map(ExportRule::parse).toList();
  }

  private Totals plusIfLocal(Totals sum, @Nullable Member member, int sign) {
    return member != null && datacenter(member).equals(datacenter) ? sum.plus(member, sign) : sum;
  }

  private static Multiset<String> plusIfCandidate(
      Multiset<String> datacenters, @Nullable Member member, int sign) {
    return member != null && isCandidate(member) && member.status() != MemberStatus.LEFT
        ? datacenters.plus(datacenter(member), sign)
        : datacenters;
  }

  /** Returns the pool for an updated member list, in O(log n) time per changed member. */
  LanPool next(Member local, List<Member> latest) {
    return datacenter(local).equals(datacenter)
        ? new LanPool(local, latest, all, totals, candidateDatacenters)
        : new LanPool(local, latest);
  }

  /**
   * Returns the member tags that announce the given configuration. For a gateway candidate, {@code
   * port} is the bound WAN port.
   */
  public static Map<String, String> tags(WanConfig config, int port) {
    Map<String, String> tags = new LinkedHashMap<>();
    if (config.isCandidate()) {
      tags.put(PORT, Integer.toString(port));
      tags.put(DATACENTERS, String.join(",", config.datacenters()));
      tags.put(ADVERTISE, config.advertise().map(HostAndPort::toString).orElse(""));
      tags.put(EXTERNAL, config.externalSource() ? "1" : "");
    }
    tags.put(JOIN, String.join(",", config.join()));
    tags.put(EXPORT, String.join(",", config.exports()));
    tags.values().removeIf(String::isEmpty);
    return tags;
  }

  /** Returns whether a member announces a WAN port. */
  public static boolean isCandidate(Member member) {
    return member.tags().containsKey(PORT);
  }

  /** Returns whether {@link #tags} can produce this key. */
  static boolean isWanTag(String key) {
    return key.startsWith(PREFIX);
  }

  /** Parses an address received from a peer. Returns empty if the address is invalid. */
  static Optional<HostAndPort> address(String text) {
    try {
      return Optional.of(HostAndPort.parse(text, WanConfig.DEFAULT_PORT))
          .filter(address -> Names.isValid(address.host()));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Optional<Candidate> candidate(Member member) {
    Map<String, String> tags = member.tags();
    Optional<HostAndPort> advertised =
        Optional.ofNullable(tags.get(ADVERTISE)).flatMap(LanPool::address);
    // Parse with a dummy host to validate the port.
    return address("host:" + tags.get(PORT))
        .map(parsed -> HostAndPort.of(host(member), parsed.port()))
        .filter(inPool -> Names.isValid(member.name()))
        .map(
            inPool ->
                new Candidate(
                    new Gateway(id(member), member.name(), advertised.orElse(inPool)),
                    inPool,
                    tags.containsKey(EXTERNAL)));
  }

  private static List<HostAndPort> addresses(Multiset<String> lists) {
    return union(lists).flatMap(text -> address(text).stream()).limit(WanLimits.JOINS).toList();
  }

  private static boolean isLeaving(Member member) {
    return member.status() == MemberStatus.LEAVING || member.status() == MemberStatus.LEFT;
  }

  private static Stream<String> union(Multiset<String> lists) {
    return lists.elements().stream()
        .flatMap(list -> Arrays.stream(list.split(",")))
        .filter(item -> !item.isEmpty())
        .distinct();
  }

  private static long id(Member member) {
    long name = StableHash.with(StableHash.of(member.name()), StableHash.of(datacenter(member)));
    long ip = StableHash.of(member.address().getAddress().getAddress());
    return StableHash.with(StableHash.with(name, ip), member.address().getPort());
  }

  private static String host(Member member) {
    return member.address().getAddress().getHostAddress();
  }

  private static String datacenter(Member member) {
    return Names.lowerCase(CatalogPeer.datacenter(member.tags()));
  }

  String datacenter() {
    return datacenter;
  }

  String localName() {
    return localName;
  }

  long localId() {
    return localId;
  }

  int members() {
    return totals.up();
  }

  /** Returns whether the datacenter has a gateway candidate that has not left. */
  boolean hasCandidate() {
    return candidateDatacenters.contains(datacenter);
  }

  /**
   * Describes the misconfiguration, if any, that prevents the local member from using its pool's
   * gateways.
   */
  Optional<String> misconfiguration() {
    return hasCandidate()
        ? Optional.empty()
        : candidateDatacenters.elements().stream()
            .findFirst()
            .map(
                other ->
                    ("this member neither exports nor imports services: it is in datacenter %s, but"
                            + " the gateways of its pool are in %s; set --dc, or the member tag dc")
                        .formatted(datacenter, other));
  }

  List<Candidate> elected() {
    return elected;
  }

  List<Gateway> gateways() {
    return elected.stream().map(Candidate::gateway).toList();
  }

  boolean isElected(long id) {
    return elected.stream().anyMatch(candidate -> candidate.gateway().id() == id);
  }

  /** Returns whether the local member is an electable candidate that was not elected. */
  boolean isStandby() {
    return totals.eligible().get(localId) != null && !isElected(localId);
  }

  /**
   * Returns whether the given ID belongs to one of this pool's candidates, regardless of member
   * status.
   */
  boolean contains(long id) {
    return totals.candidateIds().contains(id);
  }

  List<HostAndPort> joins() {
    return joins;
  }

  /**
   * Returns the remote datacenters listed by any candidate (rule X8). Candidates that have left are
   * ignored unless no others remain. That exception lets the last candidate restart without
   * unlinking any datacenter.
   */
  List<String> remoteDatacenters() {
    return remoteDatacenters;
  }

  boolean lists(String remote) {
    return remoteDatacenters.contains(remote);
  }

  /** Returns whether the local member is leaving or has left. */
  boolean isLeaving() {
    return leaving;
  }

  List<ExportRule> exports() {
    return exports;
  }

  /** Returns the status to report when the member is not running a WAN engine. */
  public WanStatus idleStatus() {
    return new WanStatus(
        datacenter, members(), List.of(), List.of(), false, List.of(), 0, Map.of(), 0, List.of());
  }
}
