<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>paceline-examples</artifactId>
  <name>Paceline examples</name>
  <description>Small runnable programs, and the tests of the README and the tutorials</description>

  <properties>
    <module.name>io.paceline.examples</module.name>
    <test.processes>2</test.processes>
    <!-- No module depends on this one. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <cyclonedx.skip>true</cyclonedx.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-gossip-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-dnssd-bridge</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-consul-agentless</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-consul-agentless-ecwid</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-jdk-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-okhttp</artifactId>
    </dependency>
    <dependency>
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- The tests run the demo's jar and the agent's, so Maven must build these first. -->
      <groupId>io.paceline</groupId>
      <artifactId>paceline-demo</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- For io.paceline.testing.ConsulProcess. -->
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- A short name, for the commands in README.md. -->
    <finalName>paceline-examples</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <!-- Otherwise a rebuild warns about each jar that it replaces. -->
              <silent>true</silent>
            </configuration>
          </execution>
          <execution>
            <!-- StandaloneModulesIT derives each module's class path from this graph. -->
            <id>dependency-graph</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>tree</goal>
            </goals>
            <configuration>
              <verbose>true</verbose>
              <outputType>dot</outputType>
              <outputFile>${project.build.directory}/dependencies.dot</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Runs the commands of the README and of the tutorials. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>demo</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
