package io.paceline.examples;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.cluster.SeedProvider;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the members in a table of the application's database, as JGroups' JDBC_PING does.
 *
 * <pre>{@code
 * var seeds = new JdbcSeeds(dataSource::getConnection);
 * Paceline.builder().keyFile(key).gossip(gossip -> gossip.seedProvider(seeds)).start();
 * }</pre>
 *
 * <p>Each member writes its row before it reads the table. So of two that start together, at least
 * one sees the other, without a lock. Rows expire, so nothing has to be cleaned up after a crash.
 * If all members have ended, the next one is ready when a peer joins it or their rows have expired.
 */
public final class JdbcSeeds implements SeedProvider {
  /** The table, to be created with the application's schema. */
  public static final String SCHEMA =
      "CREATE TABLE paceline_seeds (address VARCHAR(80) PRIMARY KEY, seen_millis BIGINT NOT NULL)";

  /** Must exceed the interval between calls and the clock skew between members. */
  private static final Duration EXPIRY = Duration.ofMinutes(3);

  private static final int TIMEOUT_SECONDS = 10;

  /** Opens a connection that commits each statement. */
  public interface Database {
    /** Opens a connection, which the caller must close. */
    Connection connect() throws SQLException;
  }

  private final Database database;

  /** A provider for one member. */
  public JdbcSeeds(Database database) {
    this.database = database;
  }

  @Override
  public List<String> seeds(InetSocketAddress self) throws SQLException {
    String address = HostAndPort.of(self.getAddress().getHostAddress(), self.getPort()).toString();
    long now = System.currentTimeMillis();
    try (Connection db = database.connect()) {
      update(db, "DELETE FROM paceline_seeds WHERE seen_millis < ?", now - EXPIRY.toMillis());
      if (update(db, "UPDATE paceline_seeds SET seen_millis = ? WHERE address = ?", now, address)
          == 0) {
        update(db, "INSERT INTO paceline_seeds VALUES (?, ?)", address, now);
      }
      return addresses(db);
    }
  }

  private static List<String> addresses(Connection db) throws SQLException {
    try (PreparedStatement query = db.prepareStatement("SELECT address FROM paceline_seeds")) {
      query.setQueryTimeout(TIMEOUT_SECONDS);
      List<String> addresses = new ArrayList<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          addresses.add(rows.getString(1));
        }
      }
      return addresses;
    }
  }

  private static int update(Connection db, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = db.prepareStatement(sql)) {
      statement.setQueryTimeout(TIMEOUT_SECONDS);
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
