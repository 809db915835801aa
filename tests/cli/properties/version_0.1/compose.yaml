services:
  checkout: {image: "acme/checkout:1", depends_on: [cart], deploy: {replicas: 3}}
  cart: {image: "acme/cart:1"}
