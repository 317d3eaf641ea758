import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"strings"
)

// Input is a message to a node.
type Input interface{ input() (string, any) }

// Output is a message from a node.
type Output interface{ output() }

// Received is an output, with the node that has sent it.
type Received struct {
	From   string
	Output Output
}

// Unit is the type with one value.
type Unit struct{}

func (Unit) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// List is a list, a bag, or the entries of a map.
type List[T any] []T

func (v List[T]) MarshalJSON() ([]byte, error) { return json.Marshal(append([]T{}, v...)) }

// GatewayError says that the gateway has refused a request, dropped messages, or closed the connection.
type GatewayError struct {
	Reason string
	// Retry says that a queue was full, so that the same request may succeed later.
	Retry bool
}

func (e *GatewayError) Error() string { return e.Reason }

type reply struct {
	Type, From, Header, Reason string
	Value                      json.RawMessage
	Retry                      bool
	Count                      int64
}

// Client is a connection to a gateway, for one goroutine.
type Client struct {
	connection net.Conn
	replies    *json.Decoder
	unread     []reply
}

// Connect connects to the gateway at a port of this machine.
func Connect(port int) (*Client, error) { return dial("tcp", fmt.Sprintf("127.0.0.1:%d", port)) }

// ConnectUnix connects to the gateway at the path of a Unix socket.
func ConnectUnix(path string) (*Client, error) { return dial("unix", path) }

func dial(network, address string) (*Client, error) {
	connection, err := net.Dial(network, address)
	if err != nil {
		return nil, err
	}
	return &Client{connection: connection, replies: json.NewDecoder(bufio.NewReader(connection))}, nil
}

// Hello shows the secret of a gateway that has one. It has to be the first call.
func (c *Client) Hello(secret string) error {
	return c.request(map[string]any{"type": "hello", "secret": strings.TrimSpace(secret)})
}

// Subscribe asks for the messages to the gateway's location. This ends an earlier subscription.
func (c *Client) Subscribe() error { return c.request(map[string]any{"type": "subscribe"}) }

// Send queues a message for a node. Only an output shows that it had an effect.
func (c *Client) Send(to string, message Input) error {
	header, value := message.input()
	return c.request(map[string]any{"type": "send", "to": to, "header": header, "value": value})
}

// Receive waits for the next message of the subscription.
func (c *Client) Receive() (Received, error) {
	if len(c.unread) == 0 {
		next, err := c.read()
		if err != nil {
			return Received{}, err
		}
		c.unread = append(c.unread, next)
	}
	next := c.unread[0]
	c.unread = c.unread[1:]
	if next.Type == "lost" {
		return Received{}, &GatewayError{Reason: fmt.Sprintf("%d messages are lost", next.Count)}
	}
	output, err := readOutput(next.Header, next.Value)
	return Received{From: next.From, Output: output}, err
}

// Close ends the connection.
func (c *Client) Close() error { return c.connection.Close() }

func (c *Client) request(request map[string]any) error {
	if err := json.NewEncoder(c.connection).Encode(request); err != nil {
		return err
	}
	for {
		next, err := c.read()
		switch {
		case err != nil:
			return err
		case next.Type == "message" || next.Type == "lost":
			c.unread = append(c.unread, next)
		case next.Type == "error":
			return &GatewayError{Reason: next.Reason, Retry: next.Retry}
		default:
			return nil
		}
	}
}

func (c *Client) read() (reply, error) {
	var next reply
	if err := c.replies.Decode(&next); err != nil {
		return next, fmt.Errorf("cannot read from the gateway: %w", err)
	}
	if next.Type == "closed" {
		return next, &GatewayError{Reason: next.Reason}
	}
	return next, nil
}

func readComponents(data []byte, places ...any) error {
	var components []json.RawMessage
	if json.Unmarshal(data, &components) != nil || len(components) != len(places) {
		return fmt.Errorf("expected an array of %d elements, found %s", len(places), data)
	}
	for index, place := range places {
		if err := json.Unmarshal(components[index], place); err != nil {
			return err
		}
	}
	return nil
}

func readMembers(data []byte, places map[string]any) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(data, &members); err != nil {
		return err
	}
	for key, place := range places {
		if err := json.Unmarshal(members[key], place); err != nil {
			return fmt.Errorf("field %s: %w", key, err)
		}
	}
	return nil
}

// readVariant returns the only member of an object, and an empty key for any other value.
func readVariant(data []byte) (string, []byte) {
	var members map[string]json.RawMessage
	if json.Unmarshal(data, &members) == nil && len(members) == 1 {
		for key, value := range members {
			return key, value
		}
	}
	return "", nil
}

func writeVariant(name string, set map[string]any) ([]byte, error) {
	if len(set) != 1 {
		return nil, fmt.Errorf("expected one field of %s to be set, found %d", name, len(set))
	}
	return json.Marshal(set)
}
