<?xml version="1.0" encoding="UTF-8"?>
<!-- Apache Pulsar's metadata store as it is published. Not a module of the root build: it brings a gRPC and a netty of its own. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate.programs</groupId>
  <artifactId>programs-pulsar</artifactId>
  <version>0.10.0</version>
  <name>Programs: Pulsar's metadata store</name>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The newest line whose jetcd is the published one, not one of Pulsar's own. -->
    <pulsar.version>3.0.0</pulsar.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- What Pulsar itself puts beside it. -->
      <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar</artifactId><version>${pulsar.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-metadata</artifactId><version>${pulsar.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>flat-lib</id><phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><includeScope>runtime</includeScope><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
