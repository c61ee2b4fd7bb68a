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
        driver.overflows(),
        driver.restarts());
  }

  /** This host's name on the link; empty until probing has succeeded. */
  public abstract Optional<String> hostName();

  /** Instance names on the link, after conflict resolution. */
  public abstract List<String> published();

  /** IDs of instances that cannot be published; the log has the reasons. */
  public abstract List<String> rejected();

  /** IDs of instances that this node has imported into the catalog. */
  public abstract List<String> imported();

  /** How many instances could not be imported, because of a limit of the bridge or the catalog. */
  public abstract long dropped();

  /** How many responses and records the browser dropped because its queue or cache was full. */
  public abstract long overflows();

  /** How often the browser was restarted. */
  public abstract long restarts();
}
