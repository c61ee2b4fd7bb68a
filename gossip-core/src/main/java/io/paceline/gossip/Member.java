package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.collect.OrderedMap;
import io.paceline.gossip.message.Versions;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A member of the cluster at one moment, as the local node sees it. Immutable. */
public final class Member {
  private final String name;
  private final InetSocketAddress address;
  private final Map<String, String> tags;
  private final MemberStatus status;
  private final boolean suspect;
  private final VersionRange protocolVersions;
  private final VersionRange delegateVersions;
  private final long incarnation;

  private Member(Builder builder) {
    this.name = builder.name;
    this.address = builder.address;
    this.tags = builder.tags;
    this.status = builder.status;
    this.suspect = builder.suspect;
    this.protocolVersions = builder.protocolVersions;
    this.delegateVersions = builder.delegateVersions;
    this.incarnation = builder.incarnation;
  }

  /** Its name, unique in the cluster. */
  public String name() {
    return name;
  }

  /** Where it listens for gossip; always resolved. */
  public InetSocketAddress address() {
    return address;
  }

  /** Its metadata, at most 512 bytes encoded. */
  public Map<String, String> tags() {
    return tags;
  }

  /** Its Serf status. */
  public MemberStatus status() {
    return status;
  }

  /** Whether it is suspected and has not refuted yet. */
  public boolean suspect() {
    return suspect;
  }

  /** Its versions of memberlist's protocol. */
  public VersionRange protocolVersions() {
    return protocolVersions;
  }

  /** Its versions of Serf's protocol (memberlist: delegate). */
  public VersionRange delegateVersions() {
    return delegateVersions;
  }

  /** Its incarnation number; a higher one overrides older broadcasts about it. */
  public long incarnation() {
    return incarnation;
  }

  /**
   * A builder, for instance to test a listener or a join hook.
   *
   * @throws IllegalArgumentException if the address is not resolved
   */
  public static Builder builder(String name, InetSocketAddress address) {
    return new Builder(
        requireNonNull(name, "name"), ConfigRules.requireResolved("address", address));
  }

  /** A builder initialized with these values. */
  public Builder toBuilder() {
    Builder builder = new Builder(name, address);
    builder.tags = tags;
    builder.status = status;
    builder.suspect = suspect;
    builder.protocolVersions = protocolVersions;
    builder.delegateVersions = delegateVersions;
    builder.incarnation = incarnation;
    return builder;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Member that
        && name.equals(that.name)
        && address.equals(that.address)
        && tags.equals(that.tags)
        && status.equals(that.status)
        && suspect == that.suspect
        && protocolVersions.equals(that.protocolVersions)
        && delegateVersions.equals(that.delegateVersions)
        && incarnation == that.incarnation;
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        name, address, tags, status, suspect, protocolVersions, delegateVersions, incarnation);
  }

  @Override
  public String toString() {
    return "Member[name=%s, address=%s, tags=%s, status=%s, suspect=%s, protocolVersions=%s, delegateVersions=%s, incarnation=%s]"
        .formatted(
            name, address, tags, status, suspect, protocolVersions, delegateVersions, incarnation);
  }

  /** Builds a member. Not thread-safe. */
  public static final class Builder {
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

    private final String name;
    private final InetSocketAddress address;
    private Map<String, String> tags = Map.of();
    private MemberStatus status = MemberStatus.ALIVE;
    private boolean suspect;
    private VersionRange protocolVersions = PROTOCOL;
    private VersionRange delegateVersions = DELEGATE;
    private long incarnation = 1;

    private Builder(String name, InetSocketAddress address) {
      this.name = name;
      this.address = address;
    }

    /** See {@link Member#tags()}. Default: none. */
    public Builder tags(Map<String, String> value) {
      tags = OrderedMap.copyOf(value);
      return this;
    }

    /** See {@link Member#status()}. Default: alive. */
    public Builder status(MemberStatus value) {
      status = requireNonNull(value, "status");
      return this;
    }

    /** See {@link Member#suspect()}. Default: false. */
    public Builder suspect(boolean value) {
      suspect = value;
      return this;
    }

    /** See {@link Member#protocolVersions()}. Default: Paceline's. */
    public Builder protocolVersions(VersionRange value) {
      protocolVersions = requireNonNull(value, "protocolVersions");
      return this;
    }

    /** See {@link Member#delegateVersions()}. Default: Paceline's. */
    public Builder delegateVersions(VersionRange value) {
      delegateVersions = requireNonNull(value, "delegateVersions");
      return this;
    }

    /** See {@link Member#incarnation()}. Default: 1. */
    public Builder incarnation(long value) {
      incarnation = value;
      return this;
    }

    /** Builds the member. */
    public Member build() {
      return new Member(this);
    }
  }
}
