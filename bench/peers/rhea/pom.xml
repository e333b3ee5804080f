<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate.peers</groupId>
    <artifactId>peers</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>peers-rhea</artifactId>
  <name>Peers: RheaKV</name>

  <dependencies>
    <dependency><groupId>io.quorate.peers</groupId><artifactId>peers-load</artifactId></dependency>
    <dependency>
      <!-- Brings the jraft-core of its own release, as its users get it. -->
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-rheakv-core</artifactId>
      <version>${rheakv.version}</version>
    </dependency>
  </dependencies>
</project>
