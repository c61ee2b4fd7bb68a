package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.collect.OrderedMap;
import io.paceline.gossip.message.Versions;
import io.paceline.validation.Arguments;
import java.net.InetSocketAddress;
import java.util.Map;

/** A member of the cluster at one moment, as the local node sees it. Immutable. */
@AutoValue
public abstract class Member {

  private static final VersionRange PROTOCOL =
      VersionRange.of(
          Versions.SERF.protocolMin(),
          Versions.SERF.protocolMax(),
          Versions.SERF.protocolCurrent());

  private static final VersionRange DELEGATE =
      VersionRange.of(
          Versions.SERF.delegateMin(),
          Versions.SERF.delegateMax(),
          Versions.SERF.delegateCurrent());

  Member() {}

  /** Its name, unique in the cluster. */
  public abstract String name();

  /** Where it listens for gossip; always resolved. */
  public abstract InetSocketAddress address();

  /** Its metadata, at most 512 bytes encoded. */
  public abstract Map<String, String> tags();

  /** Its Serf status. */
  public abstract MemberStatus status();

  /** Whether it is suspected and has not refuted yet. */
  public abstract boolean suspect();

  /**
   * Whether it is suspect with evidence of a crash: its connections were closed, and it does not
   * ack. Its instances are hidden until it refutes that.
   */
  public abstract boolean crashed();

  /** Its versions of memberlist's protocol. */
  public abstract VersionRange protocolVersions();

  /** Its versions of Serf's protocol (memberlist: delegate). */
  public abstract VersionRange delegateVersions();

  /** Its incarnation number; a higher one overrides older broadcasts about it. */
  public abstract long incarnation();

  /**
   * A builder, for instance to test a listener or a join hook.
   *
   * @throws IllegalArgumentException if the address is not resolved
   */
  public static Builder builder(String name, InetSocketAddress address) {
    return new AutoValue_Member.Builder()
        .name(name)
        .address(Arguments.resolved("address", address))
        .tags(Map.of())
        .status(MemberStatus.ALIVE)
        .suspect(false)
        .crashed(false)
        .protocolVersions(PROTOCOL)
        .delegateVersions(DELEGATE)
        .incarnation(1);
  }

  /** A builder initialized with these values. */
  public abstract Builder toBuilder();

  /** Builds a member. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {

    Builder() {}

    /** See {@link Member#tags()}. Default: none. */
    public abstract Builder tags(Map<String, String> value);

    /** See {@link Member#status()}. Default: alive. */
    public abstract Builder status(MemberStatus value);

    /** See {@link Member#suspect()}. Default: false. */
    public abstract Builder suspect(boolean value);

    /** See {@link Member#crashed()}. Default: false. */
    public abstract Builder crashed(boolean value);

    /** See {@link Member#protocolVersions()}. Default: Paceline's. */
    public abstract Builder protocolVersions(VersionRange value);

    /** See {@link Member#delegateVersions()}. Default: Paceline's. */
    public abstract Builder delegateVersions(VersionRange value);

    /** See {@link Member#incarnation()}. Default: 1. */
    public abstract Builder incarnation(long value);

    /** Builds the member. */
    public Member build() {
      return tags(OrderedMap.copyOf(tags())).autoBuild();
    }

    abstract Builder name(String value);

    abstract Builder address(InetSocketAddress value);

    abstract Map<String, String> tags();

    abstract Member autoBuild();
  }

  /** The versions of one protocol, as a {@link Member} announces them. Immutable. */
  @AutoValue
  public abstract static class VersionRange {

    VersionRange() {}

    /** A range. It is not validated, because peers can announce any numbers. */
    public static VersionRange of(int min, int max, int current) {
      return new AutoValue_Member_VersionRange(min, max, current);
    }

    /** The lowest version that the member understands. */
    public abstract int min();

    /** The highest version that the member understands. */
    public abstract int max();

    /** The version that the member speaks. */
    public abstract int current();
  }
}
