package io.paceline.dns;

import com.google.auto.value.AutoValue;
import io.paceline.dns.mdns.MdnsDriver;
import java.util.List;
import java.util.Optional;

/** The status of an {@link MdnsBridge}. Immutable. */
@AutoValue
public abstract class MdnsStatus {

  MdnsStatus() {}

  static MdnsStatus of(MdnsDriver driver) {
    return new AutoValue_MdnsStatus(
        driver.hostName(),
        driver.published(),
        driver.rejected(),
        driver.imported(),
        driver.dropped(),
        driver.overflows());
  }

  /** Returns this host's name on the link, or empty until probing has succeeded. */
  public abstract Optional<String> hostName();

  /** Returns the published instance names, as they are after conflict resolution. */
  public abstract List<String> published();

  /** Returns the IDs of the instances that cannot be published. The log gives the reasons. */
  public abstract List<String> rejected();

  /** Returns the IDs of the instances that this node has imported into the catalog. */
  public abstract List<String> imported();

  /**
   * Returns how many instances could not be imported, because of a limit of the bridge or the
   * catalog.
   */
  public abstract long dropped();

  /** Returns how many records the browser dropped because its cache was full. */
  public abstract long overflows();
}
