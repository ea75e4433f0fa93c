package main

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"
)

// Type, code, checksum, identifier and sequence number (RFC 792, RFC 4443). The kernel fills in the third and the fourth.
const echoHeaderBytes = 8

func pingAll(addresses []string, timeout time.Duration) error {
	for _, address := range addresses {
		ip := net.ParseIP(address)
		if ip == nil {
			return fmt.Errorf("--ping: %q is no IP address", address)
		}
		answered, err := ping(ip, timeout)
		if err != nil {
			return err
		}
		if answered {
			fmt.Println(address)
		}
	}
	return nil
}

// ping uses a socket that needs no capability, only a group in net.ipv4.ping_group_range.
func ping(ip net.IP, timeout time.Duration) (bool, error) {
	family, protocol, echoRequest := syscall.AF_INET, syscall.IPPROTO_ICMP, byte(8)
	if ip.To4() == nil {
		family, protocol, echoRequest = syscall.AF_INET6, syscall.IPPROTO_ICMPV6, 128
	}
	descriptor, err := syscall.Socket(family, syscall.SOCK_DGRAM, protocol)
	if err != nil {
		return false, fmt.Errorf("no socket for pings (see net.ipv4.ping_group_range): %w", err)
	}
	file := os.NewFile(uintptr(descriptor), "ping")
	defer file.Close()
	socket, err := net.FilePacketConn(file)
	if err != nil {
		return false, err
	}
	defer socket.Close()
	data := []byte("data that is to stay")
	message := append(make([]byte, echoHeaderBytes), data...)
	message[0] = echoRequest
	if _, err := socket.WriteTo(message, &net.UDPAddr{IP: ip}); err != nil {
		return false, err
	}
	socket.SetReadDeadline(time.Now().Add(timeout))
	answer := make([]byte, len(message))
	_, _, err = socket.ReadFrom(answer)
	return err == nil && bytes.Equal(answer[echoHeaderBytes:], data), nil
}
