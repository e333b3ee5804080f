<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-embedded</artifactId>
  <name>Quorate embedded</name>
  <description>A whole cluster in one JVM, for development and for tests.</description>
  <properties>
    <!-- The published jar contains quorate-raft and jraft: see the profile release. -->
    <raft.included>false</raft.included>
    <raft.excluded>none</raft.excluded>
  </properties>


  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><optional>${raft.included}</optional></dependency>
    <dependency>
      <groupId>io.quorate</groupId><artifactId>quorate-region</artifactId>
      <exclusions><exclusion><groupId>io.quorate</groupId><artifactId>${raft.excluded}</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId></dependency>
    <dependency>
      <groupId>io.quorate</groupId><artifactId>quorate-placement-driver</artifactId>
      <exclusions><exclusion><groupId>io.quorate</groupId><artifactId>${raft.excluded}</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId><artifactId>quorate-store-node</artifactId>
      <exclusions><exclusion><groupId>io.quorate</groupId><artifactId>${raft.excluded}</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId><artifactId>quorate-server</artifactId>
      <exclusions><exclusion><groupId>io.quorate</groupId><artifactId>${raft.excluded}</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Only for those who use the extension, and they have it. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><optional>true</optional></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-history-checker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- jraft runs on a replacement of the LMAX Disruptor. Relocated, it leaves the original to the application, for example to Log4j.
           jraft keeps its own package, since it finds its messages by class names that are stored in a protobuf descriptor. -->
      <id>release</id>
      <properties>
        <raft.included>true</raft.included>
        <raft.excluded>quorate-raft</raft.excluded>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
            <executions>
              <execution>
                <goals><goal>shade</goal></goals>
                <configuration>
                  <createDependencyReducedPom>false</createDependencyReducedPom>
                  <artifactSet>
                    <includes>
                      <include>io.quorate:quorate-raft</include>
                      <include>com.alipay.sofa:jraft-core</include>
                      <include>org.ow2.asm:asm</include>
                      <include>org.jctools:jctools-core</include>
                      <include>at.yawk.lz4:lz4-java</include>
                      <include>commons-io:commons-io</include>
                      <include>org.apache.commons:commons-lang3</include>
                      <include>io.dropwizard.metrics:metrics-core</include>
                    </includes>
                  </artifactSet>
                  <relocations>
                    <relocation><pattern>com.lmax.disruptor</pattern><shadedPattern>io.quorate.raft.shaded.disruptor</shadedPattern></relocation>
                    <relocation><pattern>org.objectweb.asm</pattern><shadedPattern>io.quorate.raft.shaded.asm</shadedPattern></relocation>
                    <relocation><pattern>org.jctools</pattern><shadedPattern>io.quorate.raft.shaded.jctools</shadedPattern></relocation>
                    <relocation><pattern>net.jpountz</pattern><shadedPattern>io.quorate.raft.shaded.jpountz</shadedPattern></relocation>
                    <relocation><pattern>org.apache.commons</pattern><shadedPattern>io.quorate.raft.shaded.commons</shadedPattern></relocation>
                    <relocation><pattern>com.codahale.metrics</pattern><shadedPattern>io.quorate.raft.shaded.metrics</shadedPattern></relocation>
                    <relocation><pattern>com.google.protobuf.ZeroByteStringHelper</pattern><shadedPattern>io.quorate.embedded.jraft.ByteStrings</shadedPattern></relocation>
                  </relocations>
                  <filters>
                    <filter><artifact>*:*</artifact><excludes><exclude>**/module-info.class</exclude><exclude>com/google/**</exclude><exclude>*.proto</exclude><exclude>gen.sh</exclude></excludes></filter>
                    <!-- Its native libraries are not used. -->
                    <filter><artifact>at.yawk.lz4:lz4-java</artifact><includes><include>net/**/*.class</include></includes></filter>
                  </filters>
                  <transformers>
                    <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                  </transformers>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
